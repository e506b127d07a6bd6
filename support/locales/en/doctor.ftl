## Output

doctor-level-ok = ok
doctor-level-warning = warning
doctor-level-error = error
doctor-line = { $topic }: { $what }
doctor-topic = { $subject } ({ $count ->
        [one] node
       *[other] nodes
    } { $nodes })
doctor-summary = Errors: { $errors }. Warnings: { $warnings }.
doctor-bundle-written = Wrote the support archive { $file }
term-finding-nodes = Nodes
term-finding-versions = Versions
term-finding-clocks = Clocks
term-finding-disks = Disks
term-finding-stores = Stores
term-finding-backups = Backups
term-finding-certificates = Certificates
term-finding-mail = Mail
term-finding-agents = Agents
term-finding-optimiser = Optimiser
term-finding-plan = Plan
term-finding-policy = Policy

## Nodes

doctor-majority = Node { $leader } leads, and { $responding } of { $voters } voting nodes respond
doctor-no-majority = No leader has a majority, so nothing can be booked; { $responding } of { $voters } voting nodes respond
doctor-no-majority-remedy = Start the stopped nodes, and check the network between them. If most are lost for good, follow "Recover from the loss of a majority" in docs/operators/servers.md
doctor-two-voters = The cluster has two voting nodes, so it stops if either fails
doctor-cli-two-voters-remedy = Add a third node with 'millpool nodes add'
doctor-unreachable = Node { $node } does not respond at { $address }: { $cause }
doctor-unreachable-remedy = On that server, run 'systemctl status millpool-scheduler', read its log and check the firewall. If it is lost for good, follow "Replace a node" in docs/operators/servers.md
doctor-learner = Node { $node } does not vote
doctor-cli-learner-remedy = Wait until it has caught up, or repeat 'millpool nodes add' for it
doctor-cut-off = Node { $node } runs, but does not follow the leader
doctor-cut-off-remedy = Check the network between it and the leader, and read its log
doctor-lag = Node { $node } is { COUNT($entries) } log entries behind
doctor-lag-remedy = If it does not catch up, check its disk, CPU and network
doctor-checks-hang = The checks did not finish within { DURATION($seconds) }
doctor-checks-hang-remedy = Look for a hung disk or network folder, and read the node's log
doctor-drill = This is a drill copy: it sends no webhook, mail or remote command, and accepts no agent

## Versions

doctor-versions-ok = Every responding node runs { $release }, with storage format { $format }
doctor-versions-differ = The nodes run different releases: { $releases }
doctor-upgrade-remedy = Install the same, newest release on every node, one node at a time

## Clocks

doctor-clocks-ok = The clocks of the responding nodes agree
doctor-clock-ahead = The clock of node { $node } is { DURATION($seconds) } ahead of node { $other }
doctor-clock-behind = The clock of node { $node } is { DURATION($seconds) } behind node { $other }
doctor-clock-remedy = Run NTP on both servers: 'timedatectl set-ntp true'
doctor-clock-behind-log = The clock is { DURATION($behind_s) } behind the time of the last change
doctor-clock-behind-log-remedy = Run NTP on every node. If a leader's clock was ahead, the alliance's time stands still until the clocks reach it

## Disks

doctor-disk-ok = The data folder's disk has { COUNT($free_mb) } MB of { COUNT($total_mb) } MB free
doctor-disk-low = The data folder's disk has only { COUNT($free_mb) } MB of { COUNT($total_mb) } MB free
doctor-disk-low-remedy = Enlarge the disk, or delete files outside the data folder. A node stops when its disk is full
doctor-disk-unusable = The data folder { $folder } cannot be used: { $cause }
doctor-disk-unusable-remedy = Check that its disk is mounted, has space, and can be written by the service's user

## Agents

doctor-agents-connected = { $connected } of { $plants } plants have a connected agent
doctor-agents-offline = The agents of these plants are offline: { $plants }
doctor-agents-offline-remedy = Ask each plant to check its agent's computer and network, and to run 'systemctl status millpool-node-agent'
doctor-agents-clock = The agents of these plants are refused because their clocks are more than a minute off: { $plants }
doctor-agent-clock-remedy = Run NTP on the agent's computer, and on the nodes
doctor-agents-refused = An agent of these plants was refused: { $plants }
doctor-agent-refused-remedy = Check the agent's configuration, and that the plant runs only one agent
doctor-agents-faults = The agents of these plants report faults: { $plants }
doctor-cli-agents-faults-remedy = 'millpool plants list' shows each fault with its remedy
doctor-agents-tokens = The agent tokens of these plants have expired, or expire within 14 days: { $plants }
doctor-cli-agents-tokens-remedy = Run 'millpool principals put PLANT --role agent', and put the new token into the agent's token_file at once
doctor-agents-old = The agents of these plants are too old to learn the coordinators' addresses: { $plants }
doctor-agents-old-remedy = Upgrade them before you replace the nodes that they are configured with
agent-drill = this coordinator is a drill copy, which accepts no agent; remove its address from the agent's configuration
agent-other-cluster = this coordinator belongs to cluster { $found }, not to the one that the agent expects; to move the agent, edit its configured addresses

## Optimiser

doctor-optimiser-ok = The optimiser is not starved of CPU
doctor-optimiser-starved = The optimiser is starved of CPU: it gets { $percent } % of one core, so the plan improves slowly or not at all
doctor-optimiser-idle-remedy = Move other programs off this server, add cores, or set solver_priority = "normal", which can slow bookings
doctor-optimiser-remedy = Move other programs off this server, or add cores
doctor-lots-unplaced = lots without a place in the plan: { $count } ({ $lots })
doctor-lots-unplaced-remedy = see the cause with `millpool explain { $first }`; ask a plant to lend more time, or cover a stand-in from the to-do list
doctor-policy-vat = VAT
doctor-policy-fee = alliance fee
doctor-policy-cancellation = cancellation fee
doctor-policy-late-credit = late credit
doctor-policy-credit-limit = credit limit
doctor-terms-missing = Commercial terms that are not set: { $names }
doctor-terms-missing-remedy = A booking keeps its terms, so set them first: see `millpool terms`
doctor-policy-overtime = repairs with overtime
doctor-policy-service-level = service level
doctor-policy-learning = learned times
doctor-settings-off = Recommended settings that are off: { $names }
doctor-settings-off-remedy = Change them in the policy, or restore all recommended values with `millpool policy preset recommended`
