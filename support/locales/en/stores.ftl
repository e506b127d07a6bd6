## Uploads

drawing-disk-full = the file was not stored, because the server's disk is nearly full; ask the operator to add space
drawing-not-copied = the file was not accepted, because no second server could store it: { $causes }. Try again, or contact the operator
copy-disk-full = the disk of node { $node } is nearly full
copy-store-failed = node { $node } cannot write to its store
copy-other-store = node { $node } is set to use another store
copy-unreachable = node { $node } does not respond
node-has-only-copies = node { $node } has the only copy of { COUNT($count) } drawings; wait until the other nodes have copied them, or stop it first to give them up

## Drill copies

drill-no-commands = this is a drill copy, which sends no command to a machine
drill-no-nodes = this is a drill copy; an added node would send webhooks and mail, so none can be added

## Findings

drawings-usable = The store for drawings works
drawings-on-nodes = Drawings are on at least two nodes
drawings-unusable = The store for drawings cannot be used: { $cause }
drawings-single = { COUNT($count) } drawings are on this node only
drawings-lost = { COUNT($count) } drawings that orders refer to are on no running node
files-not-copied = This node cannot copy the other nodes' files: { $cause }
backups-off = Scheduled backups are off
backups-unusable = The store for backups cannot be used: { $cause }
backups-single = { COUNT($count) } backups are on this node only
backup-failed = The scheduled backup failed: { $cause }
backup-incomplete = The last backup lacks drawings: { $cause }
backup-newest = The newest backup is from { TIME($at_s) }
backup-none = There is no backup yet
backup-overdue = A backup is overdue. { $what }
backup-on-server = { $what }, on this server's disk. Copy backups elsewhere, or set “backups” to a bucket
remedy-store-folder = Check the folder's owner, mount and free space. Under systemd, a folder outside the data folder needs ReadWritePaths
remedy-store-bucket = Check s3_endpoint, s3_region, s3_addressing and the key's permissions
remedy-copies = Start or replace the nodes that are down, free disk space, and give all nodes the same “{ $setting }” setting. Copying then resumes by itself
remedy-drawings-lost = Start the nodes that are down, or copy the folders in a backup's FILE.drawings to DATA_DIR/drawings on one node
remedy-backups-off = Set backups = "nodes", or a bucket, on every node, and restart them one at a time
remedy-backup-failed = Check the store for backups, its space and its credentials. The leader tries again every minute
remedy-backup-incomplete = Check both stores. The next backup copies what is missing
remedy-cli-backup-overdue = Run “millpool doctor” to check the store, and take one by hand with “millpool backup FILE”

files-damaged = files in { $folder } are damaged or unreadable ({ COUNT($count) }), such as { $file }
files-repaired = the damaged file { $file } was replaced with another node's copy
remedy-files-repairing = the node is asking the others for a sound copy; check again in a minute
remedy-files-damaged = check the disk. The node replaces a file by itself if a running node has a sound copy; otherwise upload the drawing again, or delete the backup
remedy-files-repaired = check this node's disk; the warning ends after a day
