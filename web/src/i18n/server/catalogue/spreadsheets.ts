/** Problems and notes of spreadsheet imports. */

import type { Entry } from '../pattern';

export const SPREADSHEETS: readonly Entry[] = [
  // Files
  ['the file is larger than the limit of {} MB; split it', '文件超过 {0} MB 的上限，请拆分'],
  ['the file unpacks to more than the limit of {} MB; split it', '文件解压后超过 {0} MB 的上限，请拆分'],
  ['the file has more than the limit of 100,000 rows; split it', '文件超过 100,000 行的上限，请拆分'],
  [
    'the file has more than the limit of 3,000,000 cells; delete the columns that are not needed',
    '文件超过 3,000,000 个单元格的上限，请删除不需要的列',
  ],
  [
    'the used range has more than the limit of 3,000,000 cells; delete stray cells, or save the file as xlsx',
    '已用区域超过 3,000,000 个单元格的上限，请删除多余的单元格，或另存为 xlsx',
  ],
  [
    'the file cannot be read as an Excel workbook ({}); open it and save it as xlsx, without a password',
    '无法作为 Excel 工作簿读取（{0}），请打开后另存为不加密的 xlsx',
  ],
  [
    'the file is not xlsx, xls, or CSV in UTF-8, UTF-16 or GB18030; open it and save it as xlsx',
    '文件不是 xlsx、xls 或 CSV（UTF-8、UTF-16、GB18030 编码），请打开后另存为 xlsx',
  ],
  [
    'the file is not text in UTF-8, UTF-16 or GB18030; save it as UTF-8',
    '文件不是 UTF-8、UTF-16 或 GB18030 编码的文本，请另存为 UTF-8',
  ],
  [
    'the file is HTML or XML; open it in Excel and save it as xlsx',
    '文件实际是 HTML 或 XML，请用 Excel 打开后另存为 xlsx',
  ],
  [
    'line {line}: a quotation mark opens a cell and is never closed; close or remove it',
    '第 {line} 行的引号没有闭合，请补全或删除',
  ],
  [
    'the table has {count} orders; the web app takes {ORDERS_MAX} at a time, so split the file',
    '表格有 {count:n} 个订单，每次最多导入 {1:n} 个，请拆分文件',
  ],

  // Sheets, columns and rows
  [
    "'millpool template {} FILE' writes an example",
    '请下载{0:table}模板，参照填写',
    'download the {0} template for an example',
  ],
  ['the file is empty; {template}', '文件为空，{template:known}'],
  ['no row with known column names was found; {template}', '未找到可识别的表头，{template:known}'],
  [
    "no table of {} was found; try 'millpool import {other}'",
    '未找到{0:table}，该文件看起来是{other:table}，请在对应页面导入',
    'no {0} was found; this looks like another kind of table ({other}), which has its own import page',
  ],
  ["sheet '{}' is ignored: {why}", '已忽略工作表“{0}”：{why:known}'],
  ['it is hidden', '该表已隐藏'],
  ['it has no table of {}', '其中没有{0:table}', 'it has no {0}'],
  ['the table has a header but no rows', '表格只有表头，没有数据'],
  ['totals and footers are ignored', '已忽略合计行和表尾'],
  [
    'the row has more cells than the header; put quotation marks around values that contain the separator',
    '该行的单元格比表头多，请给含有分隔符的内容加上引号',
  ],
  [
    'this unit is not supported here; use s, min, h or d, mm or µm, g, kg or t, CNY or CNY/h',
    '不支持该单位，请使用秒、分钟、小时、天，mm、µm，g、kg、t，元或元/小时',
  ],
  ['column {} has the same name; rename or delete one of them', '与 {0} 列重名，请重命名或删除其中一列'],
  ['ignored columns{sheet}: {}', '已忽略{sheet:optional}以下列：{1}'],
  [" of sheet '{}'", '工作表“{0}”的'],
  ['a column is missing; add {names}{unknown}', '缺少必填列，请添加{names:known}{unknown:optional}'],
  [', or rename one of {}', '，或重命名以下列之一：{0}'],
  ["'id' (设备编号) or 'name' (设备名称)", '“设备编号”或“设备名称”', "'id' or 'name'"],
  ["'class' (设备类型)", '“设备类型”', "'class'"],
  ["'envelope (mm)' (行程)", '“行程（mm）”', "'envelope (mm)'"],
  ["'rate (CNY/h)' (单价)", '“单价（元/小时）”', "'rate (CNY/h)'"],
  ["'quantity' (数量)", '“数量”', "'quantity'"],
  ["'material' (材料)", '“材料”', "'material'"],
  ["'size (mm)' (毛坯尺寸)", '“毛坯尺寸（mm）”', "'size (mm)'"],
  ["'due' (交期)", '“交期”', "'due'"],
  ["'process' (工序)", '“工序”', "'process'"],
  ["'process' (工序) or 'class' (设备类型)", '“工序”或“设备类型”', "'process' or 'class'"],
  ["'run (min/piece)' (单件工时)", '“单件工时（分钟）”', "'run (min/piece)'"],
  ["'length', 'width' and 'height', or 'diameter' and 'length'", '“长”“宽”“高”，或“直径”“长”'],
  ["'shifts', or 'start' and 'end'", '“班次”，或“开始时间”“结束时间”'],
  ['{text} (row {first})', '{text:known}（第 {first} 行）'],
  ['{text} (rows {first})', '{text:known}（第 {first} 行）'],
  ['{text} (rows {first} and {} more)', '{text:known}（第 {first} 行及另外 {2:n} 行）'],

  // Cells
  ['the cell is empty; fill it in', '单元格为空，请填写'],
  ['the formula has no stored result; open the file in Excel and save it', '公式没有计算结果，请用 Excel 打开并保存'],
  [
    'the cell shows the error {}; correct the formula, or type the value',
    '单元格显示错误 {0}，请修正公式或直接填写数值',
  ],
  ["column '{title}' has no unit; its numbers are read as {default}", '“{title}”列未注明单位，按 {default} 读取'],
  [
    'the times have no unit; add (s), (min), (h) or (d) to the header',
    '时间没有单位，请在表头注明（秒）、（分钟）、（小时）或（天）',
  ],
  ["'{}' cannot be used; expected {accepted}", '“{0}”无法使用，请填写{accepted:text}'],
  ['an unambiguous number: write {thousands} or {fraction}0', '没有歧义的数字：{thousands} 或 {fraction}0'],
  ['a whole number from {} to {}', ' {0:n} 至 {1:n} 之间的整数'],
  ['a whole number, e.g. 20 or 2,400', '整数，如 20 或 2,400'],
  ['a whole number without a dot: {number} is ambiguous', '不带小数点的整数（{number} 有歧义）'],
  ['a value above 0', '大于 0 的数值'],
  [
    'h:mm:ss or a number with a unit: this could be hours or minutes',
    '“时:分:秒”或带单位的数字（无法判断是小时还是分钟）',
  ],
  ['a number with s, m, h, d or w, e.g. 90s, 20m, 1h30m, 5d', '带单位的时长，如 90秒、20分钟、1.5小时、5天'],
  ['whole seconds: {DURATION}', '整秒数：{0:known}'],
  ['at most {days_max} d', '不超过 {days_max:n} 天的时长'],
  ['at most 49d', '不超过 49 天的时长'],
  ['at most 49710d', '不超过 49,710 天的时长'],
  ['a mass from 1 g to 1000 t, e.g. 3.9 kg', ' 1 g 至 1000 t 之间的重量，如 3.9 kg'],
  [
    'a number with g, kg or t that comes to whole grams, e.g. 800g, 3kg, 1.2t',
    '带单位且精确到克的重量，如 800g、3kg、1.2t',
  ],
  ['a tolerance from 1 µm to 100 mm, e.g. 0.02 mm', ' 1 µm 至 100 mm 之间的公差，如 0.02 mm'],
  ['whole µm, e.g. 20, 20um or 0.02mm', '精确到微米的公差，如 20um 或 0.02mm'],
  ['CNY per hour', '以元/小时计的单价'],
  ['CNY with at most two decimals, e.g. 5000, 1,234.56 or 400CNY', '最多两位小数的金额（元），如 5000 或 1,234.56'],
  ['a power of at most 1000 kW, e.g. 7.5 kW', '不超过 1000 kW 的功率，如 7.5 kW'],
  ['a factor from 0.1 to 10, e.g. 1.25 or 125%', ' 0.1 至 10 之间的系数，如 1.25 或 125%'],
  [
    'three edges in mm, e.g. 200x120x60.5, or round stock, e.g. Φ50x200',
    '以 mm 计的长宽高（如 200x120x60.5）或圆料尺寸（如 Φ50x200）',
  ],
  ['edges of at most 100 m', '各边不超过 100 m 的尺寸'],
  ['a length of at most 100 m, e.g. 60.5', '不超过 100 m 的长度，如 60.5'],
  ['at most {most} characters, without control characters', '不超过 {most:n} 个字符、不含换行等控制字符的文字'],
  ['at most 32 names', '不超过 32 个名称'],
  ['a machine class of the catalogue{}', '目录中的设备类型{0:text}'],
  ['never, between-pieces or anywhere', ' never（不暂停）、between-pieces（两件之间）或 anywhere（随时）'],
  [
    'a date with its year, e.g. 2027-01-15, 2027/1/15 or 2027年1月15日',
    '带年份的日期，如 2027-01-15、2027/1/15 或 2027年1月15日',
  ],
  [
    'a date with the year first; this one is ambiguous: write {one} or {other}',
    '年份在前的日期（当前写法有歧义）：{one} 或 {other}',
  ],
  ['a weekday, e.g. fri or 周五', '星期，如“周五”'],
  ['weekdays, e.g. mon-fri or 周一至周五', '星期范围，如“周一至周五”'],
  ['a time of day, e.g. 8:00, 17:30 or 下午5点半', '时刻，如 8:00、17:30 或“下午5点半”'],
  ["days and hours, e.g. 'mon-fri 18:00-06:00', 'sat,sun 00:00-24:00'", '星期和时段，如“周一至周五 18:00-06:00”'],
  ['one shift at a time: {SHIFT}', '单个班次：{0:known}'],
  [
    "+5d, 'fri 17:00', 'tomorrow 08:00', 2026-11-28, '2026-11-28 17:00' or 2026-11-28T17:00:00+08:00",
    '日期或时间，如 2026-11-28、2026-11-28 17:00 或“5天后”',
  ],
  [
    'a time in a known time zone, e.g. 2026-11-28T17:00[Asia/Shanghai]',
    '带有效时区的时间，如 2026-11-28T17:00[Asia/Shanghai]',
  ],

  // Machine lists
  [
    'row {first} has the id {id} too; give each machine its own id',
    '第 {first} 行也使用了编号 {id}，每台设备的编号不能重复',
  ],
  ['at least one material', '至少一种材料'],
  ['FROM>TO=TIME for each pair, e.g. F1>F2=45min, F2>F1=20min', '每对换型族的换型时间，如 F1>F2=45min, F2>F1=20min'],
  ['the rate is above the limit of 1,000,000 CNY/h', '单价超过 1,000,000 元/小时的上限'],
  [
    "an import does not stop lending a machine; use 'millpool offers withdraw'",
    '导入不会停止设备共享；如需停止，请在日历页撤回共享时段',
    'an import does not stop lending a machine; withdraw its offer on the calendar page',
  ],
  [
    'default axes: 5 for five-axis machines, 2 for lathes, otherwise 3',
    '未填轴数：五轴设备按 5 轴，车床按 2 轴，其他按 3 轴',
  ],
  ['default max mass: 100 kg', '未填最大承重：按 100 kg'],
  ['default tolerance: 0.05 mm', '未填精度：按 0.05 mm'],
  ['default materials: aluminium and steel', '未填可加工材料：按铝合金和钢'],
  ["default setup rate: the machine's rate", '未填调机费：按设备的加工单价'],
  ["default changeover: none, besides each order's own setup", '未填换型时间：只计各订单自身的调机时间'],
  [
    'default power: 0, so quotes show no energy or carbon for the machine',
    '未填功率：按 0 计，报价中不含该设备的能耗和碳排放',
  ],
  [
    "default shifts: those of the plant's calendar ('millpool import calendar')",
    '未填班次：按工厂日历的班次共享',
    'default shifts: those of the plant’s calendar',
  ],

  // Calendars
  ["the table has no weekly shifts; the plant's shifts stay as they are", '表格中没有每周班次，工厂现有班次保持不变'],
  ['the table has more than the limit of {ENTRIES_MAX} dates', '表格中的日期超过 {0:n} 个的上限'],
  ['the table has more than the limit of {ENTRIES_MAX} shifts', '表格中的班次超过 {0:n} 个的上限'],
  ['the row has neither a date nor weekly hours', '该行既没有日期，也没有每周时段'],
  ['row {row} says something else about {date}; keep one of them', '{date} 的安排与第 {row} 行冲突，请只保留一条'],
  ['no end date after a range or list of dates', '空值（日期列已是范围或列表，无需结束日期）'],
  ['at most {ENTRIES_MAX} dates', '不超过 {0:n} 个日期'],
  ['an end on or after {first}, within a year', '不早于 {first} 且在一年以内的结束日期'],
  ['holiday (放假) or workday (补班)', '“放假”或“补班”'],
  [
    'a holiday has no shifts; empty this cell, or change the type to workday',
    '放假日没有班次，请清空该单元格，或将类型改为“补班”',
  ],
  ['调休 can mean a day off or a workday; write 放假 or 补班', '“调休”可能指放假，也可能指上班，请写明“放假”或“补班”'],
  [
    "a make-up workday has the shifts of a weekday, and no weekday has these; name one in 'works as'",
    '补班须沿用某个星期的班次，但没有与之相同的班次；请在“按星期”列指定',
  ],
  [
    "a holiday is a whole day; empty this cell, or use 'millpool block' for part of a day",
    '放假按整天计，请清空该单元格；只停半天请在日历页添加占用',
    'a holiday is a whole day; empty this cell, or block part of a day on the calendar page',
  ],
  ['default type of a date: holiday', '未填类型的日期：按放假处理'],
  [
    'default shifts of a make-up workday: those of the first working day of the week',
    '未指定班次的补班日：按每周第一个工作日的班次',
  ],

  // Order lists
  [
    'row {} of the same order has another value; make them agree, or give this row its own order number',
    '与同一订单第 {0} 行的内容不一致，请改为一致，或为本行另编订单号',
  ],
  ['an order without a reference gets one made from its content', '未填订单号的订单将根据内容自动编号'],
  ['order and part number have more than 100 characters together', '订单号和图号合计超过 100 个字符，请缩短'],
  ['the order in row {row} has the same reference; change one', '与第 {row} 行的订单号重复，请修改其中一个'],
  ["default mass: that of a steel block of the workpiece's size", '未填重量：按同尺寸的钢件估算'],
  [
    'default machines max: a lot is split across machines if that meets its date',
    '未填最多设备数：为满足交期，可拆分到多台设备加工',
  ],
  [
    'all digits of the phone number; format the column as text and type it again',
    '完整的电话号码（请将该列设为文本格式后重新输入）',
  ],
  ['a date within a year of today', '距今一年以内的日期'],
  ['the table has no due date column; its deadlines are read as due dates', '表格没有交期列，已将最迟交期作为期望交期'],
  ['the earliest start is not before the due date', '最早开工时间应早于期望交期'],
  ['the deadline is before the due date', '最迟交期不能早于期望交期'],
  ['the order has more than the limit of {ROUTE_MAX} machining steps', '该订单的机加工序超过 {0:n} 道的上限'],
  ['the order has no step on a machine', '该订单没有机加工序'],
  ['a step number, e.g. 10', '工序号，如 10'],
  [
    "sheet '{}' has this order too; delete one, or choose a sheet",
    '工作表“{0}”中也有该订单，请删除其中一处',
    "sheet '{0}' has this order too; delete one of them",
  ],
  ["the order's other steps have numbers; give this one a number too", '该订单的其他工序都有工序号，请为本行补填'],
  ['row {} of the same order has this step number too', '与同一订单第 {0} 行的工序号重复'],
  [
    "this step is done outside the pool; give its whole duration in a column 'wait (h)', and no run time",
    '这是外协工序，请在“等待时间（小时）”列填写总周期，不要填写单件工时',
  ],
  ['the run time must be above 0', '工时应大于 0'],
  ['default pause rule: between pieces', '未填暂停规则：允许在两件之间暂停'],
  ['default setup time: 0', '未填调机时间：按 0 计'],

  // How an order differs from its booking; the other properties are requirements in `terms.ts`
  ['quantity', '数量'],
  ['mass', '重量'],
  ['route', '工艺路线'],
  ['release', '最早开工时间', 'earliest start'],
  ['due date', '期望交期'],
  ['deadline', '最迟交期', 'latest acceptable date'],
  ['budget', '预算'],
  ['excluded plants', '排除的工厂'],
];
