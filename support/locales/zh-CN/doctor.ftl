## Output

doctor-level-ok = 正常
doctor-level-warning = 警告
doctor-level-error = 错误
doctor-line = { $topic }：{ $what }
doctor-topic = { $subject }（节点 { $nodes }）
doctor-summary = 错误 { $errors } 项，警告 { $warnings } 项。
doctor-bundle-written = 已生成技术支持包 { $file }
term-finding-nodes = 节点
term-finding-versions = 版本
term-finding-clocks = 时钟
term-finding-disks = 磁盘
term-finding-stores = 存储
term-finding-backups = 备份
term-finding-certificates = 证书
term-finding-mail = 邮件
term-finding-agents = 采集代理
term-finding-optimiser = 优化器
term-finding-plan = 计划
term-finding-policy = 联盟规则

## Nodes

doctor-majority = 主节点为节点 { $leader }，{ $voters } 个投票节点中有 { $responding } 个响应
doctor-no-majority = 没有获得多数节点支持的主节点，目前无法下单；{ $voters } 个投票节点中有 { $responding } 个响应
doctor-no-majority-remedy = 请启动已停止的节点，并检查节点之间的网络。如多数节点已无法恢复，请按 docs/operators/servers.md 中的“Recover from the loss of a majority”一节操作
doctor-two-voters = 集群只有两个投票节点，任何一个故障都会导致集群停止服务
doctor-cli-two-voters-remedy = 请用“millpool nodes add”添加第三个节点
doctor-unreachable = 节点 { $node }（{ $address }）没有响应：{ $cause }
doctor-unreachable-remedy = 请在该服务器上运行“systemctl status millpool-scheduler”，查看日志并检查防火墙。如该节点已无法恢复，请按 docs/operators/servers.md 中的“Replace a node”一节操作
doctor-learner = 节点 { $node } 尚未参与投票
doctor-cli-learner-remedy = 请等待其同步完成，或对该节点再次运行“millpool nodes add”
doctor-cut-off = 节点 { $node } 正在运行，但未能与主节点同步
doctor-cut-off-remedy = 请检查该节点与主节点之间的网络，并查看其日志
doctor-lag = 节点 { $node } 落后 { COUNT($entries) } 条日志
doctor-lag-remedy = 如持续落后，请检查其磁盘、CPU 和网络
doctor-checks-hang = 检查未能在 { DURATION($seconds) }内完成
doctor-checks-hang-remedy = 请检查磁盘或网络目录是否卡住，并查看该节点的日志
doctor-drill = 这是演练副本，不会发送 Webhook、邮件或远程指令，也不接受采集代理连接

## Versions

doctor-versions-ok = 所有响应的节点均运行 { $release }，存储格式为 { $format }
doctor-versions-differ = 各节点运行的版本不一致：{ $releases }
doctor-upgrade-remedy = 请逐个将所有节点升级到同一最新版本

## Clocks

doctor-clocks-ok = 所有响应节点的时钟一致
doctor-clock-ahead = 节点 { $node } 的时钟比节点 { $other } 快 { DURATION($seconds) }
doctor-clock-behind = 节点 { $node } 的时钟比节点 { $other } 慢 { DURATION($seconds) }
doctor-clock-remedy = 请在两台服务器上启用 NTP：timedatectl set-ntp true
doctor-clock-behind-log = 时钟比最近一次变更的时间慢 { DURATION($behind_s) }
doctor-clock-behind-log-remedy = 请在所有节点上启用 NTP。如果某个主节点的时钟曾经偏快，联盟时间会暂停，直到实际时间追上为止

## Disks

doctor-disk-ok = 数据目录所在磁盘共 { COUNT($total_mb) } MB，剩余 { COUNT($free_mb) } MB
doctor-disk-low = 数据目录所在磁盘共 { COUNT($total_mb) } MB，仅剩 { COUNT($free_mb) } MB
doctor-disk-low-remedy = 请扩容磁盘，或删除数据目录以外的文件。磁盘写满后节点会停止运行
doctor-disk-unusable = 数据目录 { $folder } 不可用：{ $cause }
doctor-disk-unusable-remedy = 请确认磁盘已挂载、有剩余空间，且服务所用的账户有写入权限

## Agents

doctor-agents-connected = { $plants } 家工厂中有 { $connected } 家的采集代理已连接
doctor-agents-offline = 以下工厂的采集代理已离线：{ $plants }
doctor-agents-offline-remedy = 请通知工厂检查采集代理所在的电脑和网络，并运行“systemctl status millpool-node-agent”
doctor-agents-clock = 以下工厂的采集代理因时钟偏差超过一分钟而被拒绝连接：{ $plants }
doctor-agent-clock-remedy = 请在采集代理所在的电脑和各节点上启用 NTP
doctor-agents-refused = 以下工厂有采集代理被拒绝连接：{ $plants }
doctor-agent-refused-remedy = 请检查采集代理的配置，并确认该工厂只运行一个采集代理
doctor-agents-faults = 以下工厂的采集代理报告了故障：{ $plants }
doctor-cli-agents-faults-remedy = 运行“millpool plants list”可查看每项故障及处理方法
doctor-agents-tokens = 以下工厂的采集代理令牌已过期或将在 14 天内过期：{ $plants }
doctor-cli-agents-tokens-remedy = 请运行“millpool principals put PLANT --role agent”，并立即将新令牌写入采集代理的 token_file
doctor-agents-old = 以下工厂的采集代理版本过旧，无法自动获取调度服务的地址：{ $plants }
doctor-agents-old-remedy = 请先升级这些采集代理，再更换其配置中的节点
agent-drill = 该调度服务是演练副本，不接受采集代理连接；请从采集代理的配置中删除此地址
agent-other-cluster = 该调度服务属于集群 { $found }，不是采集代理要连接的集群；如需切换集群，请修改采集代理配置中的地址

## Optimiser

doctor-optimiser-ok = 未发现优化器 CPU 不足
doctor-optimiser-starved = 优化器 CPU 不足，仅获得单个核心的 { $percent }%，排产计划优化缓慢或已停滞
doctor-optimiser-idle-remedy = 请将其他程序移出该服务器、增加 CPU 核心，或设置 solver_priority = "normal"（可能使下单变慢）
doctor-optimiser-remedy = 请将其他程序移出该服务器，或增加 CPU 核心
doctor-lots-unplaced = 有 { $count } 个批次尚未排入计划（{ $lots }）
doctor-lots-unplaced-remedy = 用 `millpool explain { $first }` 查看原因；请工厂多共享一些机时，或在待办中同意由联盟承担换厂差价
doctor-policy-vat = 增值税率
doctor-policy-fee = 联盟服务费
doctor-policy-cancellation = 取消费
doctor-policy-late-credit = 延期赔偿
doctor-policy-credit-limit = 信用额度
doctor-terms-missing = 尚未设置的商务条款：{ $names }
doctor-terms-missing-remedy = 订单沿用下单时的条款，请先设置；建议值见 `millpool terms`
doctor-policy-overtime = 加班保交期
doctor-policy-service-level = 目标按期率
doctor-policy-learning = 工时学习
doctor-settings-off = 尚未启用的推荐设置：{ $names }
doctor-settings-off-remedy = 请在设置中启用，或用 `millpool policy preset recommended` 将全部设置恢复为推荐值
