//! The demo's Chinese sample data. Companies, streets and phone numbers are invented.

use millpool_demo::alliance::BUYERS;
use millpool_proto::v1::{Handover, MachineClass, MaterialSupply, Order, OrderDetails, OrderOptions, Site};

const DISTRICTS: [&str; 8] = ["九龙坡", "沙坪坝", "巴南", "北碚", "璧山", "江津", "大渡口", "南岸"];
const STREETS: [&str; 5] = ["砺锋路", "锻云大道", "衡规路", "钧成二路", "矩方支路"];

/// The address and contact with this number. No local phone number begins with 0.
pub(crate) fn site(number: usize, contact: &str) -> Site {
    let (district, street) = (DISTRICTS[number % DISTRICTS.len()], STREETS[number % STREETS.len()]);
    Site {
        address: format!("重庆市{district}区{street} {} 号 {} 号门", 6 + number * 7 % 190, 1 + number % 3),
        contact_name: contact.into(),
        contact_phone: format!("023-0555{:04}", 100 + number),
        ..Default::default()
    }
}

pub(crate) fn buyer_site(buyer: &str) -> Site {
    let number = BUYERS.iter().position(|known| *known == buyer).unwrap_or(BUYERS.len() + buyer.len());
    site(30 + number, "采购部")
}

/// A part that is delivered to its buyer's address.
pub(crate) fn details(buyer: &str, part: &str) -> OrderDetails {
    let Site { address, contact_name, contact_phone, .. } = buyer_site(buyer);
    OrderDetails {
        part: part.into(),
        delivery_address: address,
        contact_name,
        contact_phone,
        ..Default::default()
    }
}

/// Gives a generated order a purchase order number, a part that suits its route, a material grade and an address.
pub(crate) fn describe(order: Order, buyer: &str, number: usize) -> Order {
    let parts = match order.route.first().map(|operation| operation.class()) {
        Some(MachineClass::Lathe) => ["轴承座", "连接法兰", "电机端盖", "偏心套", "导向座"],
        Some(MachineClass::Mill) => ["液压阀块", "安装底板", "减速箱盖", "电机支架", "夹具体"],
        _ => ["导流叶片", "关节壳体", "转向节", "泵体", "云台支臂"],
    };
    let material = match order.material.as_str() {
        "aluminium" => ["6061-T6", "7075"][number % 2],
        "steel" => ["45#", "40Cr", "42CrMo"][number % 3],
        "stainless steel" => "SUS304",
        "titanium" => "TC4",
        "brass" => "H62",
        "tungsten" => "钨",
        other => other,
    };
    // A rush order's material is on its way already.
    let supply = if order.release_s == 0 { MaterialSupply::Unspecified } else { MaterialSupply::BuyerSends };
    Order {
        reference: format!("CG-{}", 20_101 + number),
        material: material.to_owned(),
        details: Some(details(
            buyer,
            &format!("{} {}-{:02}", parts[number % parts.len()], 110 + number / 7, 1 + number % 7),
        )),
        options: Some(OrderOptions {
            material_supply: supply.into(),
            handover: Handover::Deliver.into(),
            ..Default::default()
        }),
        ..order
    }
}
