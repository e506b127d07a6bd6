//! The demo's buyers: small firms with made-up names.

/// Ids of the demo's buyers.
pub const BUYERS: [&str; 16] = [
    "avocet", "bunting", "crane", "dunlin", "egret", "finch", "godwit", "heron", "ibis", "jacana", "kestrel",
    "lapwing", "martin", "osprey", "plover", "wagtail",
];

/// The names of [`BUYERS`].
pub const BUYER_NAMES: [&str; BUYERS.len()] = [
    "鹬湾泵业",
    "云鹀电驱",
    "鹤汀医疗器械",
    "滨鹬阀门",
    "鹭洲新能源",
    "雀岭农机",
    "塍川减速机",
    "苍鹭无人机",
    "鹮山仪表",
    "雉水包装机械",
    "红隼摩托车配件",
    "麦岭输送设备",
    "燕崖自动化",
    "鹗江船用设备",
    "金鸻电动工具",
    "鸰溪光电",
];
