import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { DescService } from '@bufbuild/protobuf';
import { type Client, createClient, type Interceptor } from '@connectrpc/connect';
import { createConnectTransport } from '@connectrpc/connect-web';
import { expect } from '@playwright/test';
import { isTransient, problemOf } from '../../src/api/problem';
import { AdminService } from '../../src/gen/millpool/v1/admin_pb';
import { STEP_MS } from './patience';

/** The folder with the binaries under test. */
export const BIN = process.env.MILLPOOL_BIN
  ? resolve(process.env.MILLPOOL_BIN)
  : resolve('..', process.env.CARGO_TARGET_DIR || 'target', 'debug');

/** Reserves a free TCP port until this process ends, by holding the same UDP port as deploy/demo/src/ports.rs does. */
async function reserve(port: number): Promise<boolean> {
  const [claim, probe] = [createSocket('udp4').unref(), createServer()];
  try {
    await Promise.all([once(claim, 'listening'), claim.bind(port, '127.0.0.1')]);
    await once(probe.listen(port, '127.0.0.1'), 'listening');
  } catch {
    claim.close();
    return false;
  }
  await once(probe.close(), 'close');
  return true;
}

/** Browsers block some ports up to 10080, and from 32768 any outgoing connection can take one while its node is down. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let port = 20_000; port < 32_768; port++) {
    if (await reserve(port)) ports.push(port);
    if (ports.length === count) return ports;
  }
  throw new Error(`fewer than ${count} ports are free`);
}

/** Flags that start the clock at 09:00 in China on the next 15th, so that no month ends during a test. `scale` is above 1. */
export function midMonthClock(scale: number): () => string[] {
  const start = new Date();
  do start.setUTCDate(start.getUTCDate() + 1);
  while (start.getUTCDate() !== 15);
  const epochMs = Math.round((scale * Date.now() - start.setUTCHours(1, 0, 0, 0)) / (scale - 1));
  return () => ['--clock-scale', `${scale}`, '--clock-epoch-ms', `${epochMs}`];
}

/** Repeats a request through an election or an overload, which a busy machine can cause at any time. */
export async function patiently<T>(attempt: () => Promise<T>): Promise<T> {
  const deadline = Date.now() + STEP_MS;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!isTransient(problemOf(error)) || Date.now() > deadline) throw error;
    }

    await setTimeout(100);
  }
}

export interface Node {
  url: string;
  /** The gRPC listener, HOST:PORT. */
  address: string;
  args: string[];
  process?: ChildProcess;
}

export interface Options {
  /** One node has real tokens. Three run with --insecure-dev, which needs no certificates; sessions are real in both. */
  nodes?: 1 | 3;
  /** Run a single node with --insecure-dev too, as a fast clock needs. */
  insecureDev?: boolean;
  /** 0 turns the optimiser off. */
  optimiseForMs?: number;
  args?: (url: string) => string[];
}

/** Real coordinators on free ports, in a temporary folder. */
export class Cluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'millpool-e2e-'));
  nodes: Node[] = [];
  operatorToken = 'operator';

  static async start({
    nodes = 1,
    insecureDev = nodes > 1,
    optimiseForMs = 200,
    args,
  }: Options = {}): Promise<Cluster> {
    const cluster = new Cluster();
    const ports = await freePorts(4 * nodes);
    const at = (node: number, listener: number) => `127.0.0.1:${ports[4 * node + listener]}`;
    const indices = Array.from({ length: nodes }, (_, node) => node);
    const members = indices.map((node) => `${node + 1}=${at(node, 1)}/${at(node, 0)}`).join(',');
    cluster.nodes = indices.map((node) => ({
      url: `http://${at(node, 3)}`,
      address: at(node, 0),
      args: [
        ...['--node-id', `${node + 1}`, '--data-dir', join(cluster.folder, `node-${node + 1}`)],
        ...['--public-listen', at(node, 0), '--peer-listen', at(node, 1), '--metrics-listen', at(node, 2)],
        ...['--web-listen', at(node, 3), '--drawings', join(cluster.folder, 'drawings')],
        ...['--optimise-for-ms', `${optimiseForMs}`, '--solver-priority', 'normal'],
        ...(nodes === 1 ? ['--single'] : ['--initial-cluster', members]),
        ...(insecureDev ? ['--insecure-dev'] : []),
        ...(args?.(`http://${at(node, 3)}`) ?? []),
      ],
    }));
    indices.forEach((node) => cluster.startNode(node));
    await cluster.ready();
    return cluster;
  }

  /** Waits until every node knows a leader and writes the newest format. */
  private async ready(): Promise<void> {
    await expect(async () => {
      if (!this.nodes[0].args.includes('--insecure-dev'))
        this.operatorToken = readFileSync(join(this.folder, 'node-1/operator.token'), 'utf8').trim();
      for (const node of this.nodes.keys()) {
        const status = await this.client(AdminService, this.operatorToken, node).getStatus({});
        expect([status.leaderId > 0, status.format]).toEqual([true, status.formatMax]);
      }
    }).toPass({ timeout: STEP_MS, intervals: [100] });
  }

  /** Writes a backup, and returns its path. */
  backUp(): string {
    const backup = join(this.folder, 'cluster.backup');
    execFileSync(join(BIN, 'millpool'), ['backup', backup, '--endpoints', this.nodes[0].address], {
      stdio: 'pipe',
      env: { MILLPOOL_TOKEN: this.operatorToken },
    });
    return backup;
  }

  /** Replaces a single --insecure-dev node with a new cluster from a backup. */
  async restore(backup: string, clusterId: string, flags: string[] = []): Promise<void> {
    const { args } = this.nodes[0];
    await this.kill(0);
    rmSync(join(this.folder, 'node-1'), { recursive: true });
    if (args.at(-2) === '--cluster-id') args.splice(-2);
    args.push('--cluster-id', clusterId);
    execFileSync(join(BIN, 'millpool-scheduler'), ['restore', backup, '--reason', 'drill', ...flags, ...args], {
      stdio: 'pipe',
    });
    this.startNode(0);
    await this.ready();
  }

  /** Restarts a single node that runs on `midMonthClock`, with its clock further ahead. */
  async skipAhead(seconds: number): Promise<void> {
    const { args } = this.nodes[0];
    const [scale, epoch] = [Number(args[args.indexOf('--clock-scale') + 1]), args.indexOf('--clock-epoch-ms') + 1];
    await this.kill(0);
    args[epoch] = `${Number(args[epoch]) - Math.round((seconds * 1000) / (scale - 1))}`;
    this.startNode(0);
    await this.ready();
  }

  /** The alliance's time, in seconds since the Unix epoch. */
  async nowS(): Promise<number> {
    const { nowMs } = await (await fetch(`${this.url}/auth/session`)).json();
    return Math.floor(Number(nowMs) / 1000);
  }

  /** The first node's web listener. */
  get url(): string {
    return this.nodes[0].url;
  }

  startNode(index: number): void {
    const log = openSync(join(this.folder, `node-${index + 1}.log`), 'a');
    const child = spawn(join(BIN, 'millpool-scheduler'), this.nodes[index].args, { stdio: ['ignore', log, log] });
    this.nodes[index].process = child;
    const kill = () => child.kill('SIGKILL');
    process.once('exit', kill);
    child.once('exit', () => process.off('exit', kill));
  }

  async kill(index: number): Promise<void> {
    const child = this.nodes[index].process;
    this.nodes[index].process = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** The index of a running leader. Waits for an election to end. */
  async leader(): Promise<number> {
    const running = this.nodes.findIndex((node) => node.process);
    let leaderId = 0;
    await expect(async () => {
      leaderId = Number((await this.client(AdminService, this.operatorToken, running).getStatus({})).leaderId);
      expect(this.nodes[leaderId - 1]?.process, 'a running leader').toBeDefined();
    }).toPass({ timeout: STEP_MS, intervals: [100] });
    return leaderId - 1;
  }

  /** The leader's index. If an election has chosen `spared`, which serves a test's page, another node takes over first. */
  async leaderOtherThan(spared: number): Promise<number> {
    let leader = spared;
    await expect(async () => {
      leader = await this.leader();
      if (leader === spared) await this.client(AdminService, this.operatorToken, spared).transferLeader({});
      expect(leader).not.toBe(spared);
    }).toPass({ timeout: STEP_MS, intervals: [100] });
    return leader;
  }

  /** Runs `check`, and again if it failed while the leader changed, as happens on a busy machine. */
  async withLeader<T>(check: (leader: number) => Promise<T>): Promise<T> {
    for (;;) {
      const leader = await this.leader();
      try {
        return await check(leader);
      } catch (error) {
        if ((await this.leader()) === leader) throw error;
      }
    }
  }

  /** A client of the HTTP API; the operator's unless a token is given. */
  client<S extends DescService>(service: S, token = this.operatorToken, node = 0): Client<S> {
    const authorize: Interceptor = (next) => (request) => {
      request.header.set('authorization', `Bearer ${token}`);
      return request.stream ? next(request) : patiently(() => next(request));
    };
    return createClient(service, createConnectTransport({ baseUrl: this.nodes[node].url, interceptors: [authorize] }));
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((_, index) => this.kill(index)));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
