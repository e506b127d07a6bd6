import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BIN, type Cluster, freePorts } from './cluster';

/** Starts an agent that cannot reach the plant's first mill. The caller kills it. */
export async function startFaultyAgent(cluster: Cluster, plantId: string) {
  const [own, closed] = await freePorts(2);
  const config = join(cluster.folder, 'agent.toml');
  writeFileSync(
    config,
    `http = { listen = "127.0.0.1:${own}" }
    coordinator = { addresses = ["${cluster.nodes[0].address}"], insecure_dev = true }
    [[agent]]
    plant = "${plantId}"
    id = "hall-agent"
    data_dir = "${join(cluster.folder, 'agent')}"
    [[agent.machine]]
    id = "${plantId}-mill-1"
    adapter = "mtconnect"
    mtconnect = { url = "http://127.0.0.1:${closed}" }`,
  );
  return spawn(join(BIN, 'millpool-node-agent'), ['--config', config], { stdio: 'ignore' });
}
