## Uploads

drawing-disk-full = 服务器磁盘空间不足，文件未能保存，请联系运营方扩容
drawing-not-copied = 文件未能在第二台服务器上保存副本，上传未成功：{ $causes }。请重试，或联系运营方
copy-disk-full = 节点 { $node } 的磁盘空间不足
copy-store-failed = 节点 { $node } 无法写入存储
copy-other-store = 节点 { $node } 配置了其他存储
copy-unreachable = 节点 { $node } 没有响应
node-has-only-copies = 有 { COUNT($count) } 份图纸只保存在节点 { $node } 上。请等其他节点复制完成后再移除；如确定放弃这些图纸，请先停止该节点

## Drill copies

drill-no-commands = 这是演练副本，不会向机床发送任何指令
drill-no-nodes = 这是演练副本，不能添加节点，否则新节点会发出 Webhook 和邮件

## Findings

drawings-usable = 图纸存储正常
drawings-on-nodes = 每份图纸至少保存在两个节点上
drawings-unusable = 图纸存储不可用：{ $cause }
drawings-single = 有 { COUNT($count) } 份图纸只保存在本节点上
drawings-lost = 订单引用的图纸中，有 { COUNT($count) } 份在运行中的节点上都找不到
files-not-copied = 本节点无法复制其他节点的文件：{ $cause }
backups-off = 未开启定时备份
backups-unusable = 备份存储不可用：{ $cause }
backups-single = 有 { COUNT($count) } 份备份只保存在本节点上
backup-failed = 定时备份失败：{ $cause }
backup-incomplete = 最近一次备份缺少图纸：{ $cause }
backup-newest = 最近一次备份时间为 { TIME($at_s) }
backup-none = 尚无备份
backup-overdue = 备份已逾期。{ $what }
backup-on-server = { $what }。备份只保存在本服务器的磁盘上，请定期复制到别处，或将 backups 设为对象存储
remedy-store-folder = 请检查文件夹的属主、挂载情况和剩余空间。使用 systemd 时，数据目录以外的文件夹须加入 ReadWritePaths
remedy-store-bucket = 请检查 s3_endpoint、s3_region、s3_addressing 以及密钥的权限
remedy-copies = 请启动或更换已停止的节点，清理磁盘空间，并确保各节点的 { $setting } 设置一致，之后会自动继续复制
remedy-drawings-lost = 请启动已停止的节点，或把备份的 FILE.drawings 中的文件夹复制到任一节点的 DATA_DIR/drawings
remedy-backups-off = 请在每个节点上设置 backups = "nodes"（或对象存储地址），然后逐个重启节点
remedy-backup-failed = 请检查备份存储的状态、剩余空间和访问密钥。主节点每分钟会自动重试
remedy-backup-incomplete = 请检查图纸存储和备份存储，下次备份会补齐缺少的图纸
remedy-cli-backup-overdue = 请运行 millpool doctor 检查存储，并用 millpool backup FILE 手动备份一次

files-damaged = { $folder } 中有 { COUNT($count) } 个文件已损坏或无法读取，例如 { $file }
files-repaired = 损坏的文件 { $file } 已用其他节点的副本修复
remedy-files-repairing = 节点正在向其他节点获取完好的副本，请一分钟后再检查
remedy-files-damaged = 请检查磁盘。如果其他运行中的节点有完好的副本，文件会自动修复；否则请重新上传该图纸，或删除该备份
remedy-files-repaired = 请检查此节点的磁盘；本警告一天后自动消失
