import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { DescribeQuorumResponse } from '../../../src/protocol/schema/describe-quorum.ts'
import { CLUSTER_ID } from '../../support/apache-kafka/apache-kafka.ts'
import { freePorts } from '../../support/ports.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import type { Kind } from '../support/mixed-nodes.ts'
import {
  HOST,
  type NodeOptions,
  type NodeProcess,
  type Properties,
  startNode,
} from './node-process.ts'

const METADATA = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
/** The pause between retries. */
const PAUSE_MS = 250
/** On a busy machine an election may take many rounds. */
const TIMEOUT_MS = 90_000
/** The errors of a leader that is busy or deposed, after which a change is retried. */
const RETRIABLE_ERRORS: readonly number[] = [
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_CONTROLLER,
]

type Partition = DescribeQuorumResponse['topics'][number]['partitions'][number]

/** The quorum as its leader describes it. */
export interface Quorum extends Partition {
  readonly leader: NodeProcess
}

/** A completed voter change. */
export interface VoterChange {
  readonly type: 'add' | 'remove'
  readonly voter: NodeProcess
  readonly leader: NodeProcess
}

/** The controllers of a cluster with a dynamic quorum (`kraft.version` 1). */
export class Controllers {
  /** By node id. */
  readonly running = new Map<number, NodeProcess>()
  /** Every controller that has been started. */
  readonly all: NodeProcess[] = []
  /** Set only for a static quorum. */
  #staticProperties: Properties | undefined
  private readonly t: Teardown
  private readonly directory: string
  private readonly properties: Properties

  constructor(t: Teardown, directory: string, properties: Properties = {}) {
    this.t = t
    this.directory = directory
    this.properties = properties
  }

  /** Starts the initial voters (`kraft.version` 1). */
  async start(kinds: readonly Kind[]): Promise<void> {
    const ports = await freePorts(kinds.length)
    const voters = ports.map(
      (port, index) => `${index + 1}@${HOST}:${port}:${randomBytes(16).toString('base64url')}`,
    )
    const own = {
      quorum: ['--initial-controllers', voters.join()],
      properties: {
        'controller.quorum.bootstrap.servers': ports.map((port) => `${HOST}:${port}`).join(),
      },
    }
    await Promise.all(
      kinds.map((kind, index) => this.#start({ id: index + 1, kind, port: ports[index]!, ...own })),
    )
  }

  /**
   * Starts a static quorum of three (`kraft.version` 0).
   * @param leading the kind of the first two nodes, one of which becomes the leader
   */
  async startStatic(leading: Kind, last: Kind): Promise<void> {
    const ports = await freePorts(3)
    const voters = ports.map((port, index) => `${index + 1}@${HOST}:${port}`).join()
    const properties = { 'controller.quorum.voters': voters }
    this.#staticProperties = properties
    const start = (id: number, kind: Kind) =>
      this.#start({ id, kind, port: ports[id - 1]!, properties })
    await Promise.all([start(1, leading), start(2, leading)])
    await this.quorum(({ highWatermark }) => highWatermark > 0, 'a leader')
    await start(3, last)
  }

  /** Starts an observer. It adds itself as a voter if `autoJoin` is set. */
  async join(kind: Kind, autoJoin = false): Promise<NodeProcess> {
    const [port] = await freePorts(1)
    const id = Math.max(...this.all.map((each) => each.id)) + 1
    return this.#start({ id, kind, port: port!, ...this.#joining(autoJoin) })
  }

  /** Kills a voter and restarts it with an empty disk and auto-join enabled. */
  async loseDisk(controller: NodeProcess): Promise<NodeProcess> {
    const { id, kind, port, dataDirectory } = controller
    this.running.delete(id)
    await controller.end('SIGKILL')
    rmSync(dataDirectory, { recursive: true })
    this.all.splice(this.all.indexOf(controller), 1)
    return this.#start({ id, kind, port, ...this.#joining(true) })
  }

  /** Restarts an observer with the quorum's current addresses. */
  async restart(controller: NodeProcess): Promise<NodeProcess> {
    const { id, kind, port } = controller
    await this.stop(controller)
    this.all.splice(this.all.indexOf(controller), 1)
    return this.#start({ id, kind, port, ...this.#joining(false) })
  }

  #joining(autoJoin: boolean) {
    return {
      quorum: ['--no-initial-controllers'],
      properties: {
        ...this.#bootstrap,
        'controller.quorum.auto.join.enable': `${autoJoin}`,
      },
    }
  }

  /** The properties with which a new node finds the quorum. */
  get quorumProperties(): Properties {
    return this.#staticProperties ?? this.#bootstrap
  }

  get #bootstrap(): Properties {
    const addresses = [...this.running.values()].map(({ port }) => `${HOST}:${port}`)
    return { 'controller.quorum.bootstrap.servers': addresses.join() }
  }

  async #start(options: Omit<NodeOptions, 'directory'>): Promise<NodeProcess> {
    const { id, kind } = options
    const controller = await startNode(this.t, {
      ...options,
      directory: join(this.directory, `${kind}-${id}`),
      properties: { ...options.properties, ...this.properties },
    })
    this.running.set(id, controller)
    this.all.push(controller)
    return controller
  }

  async stop(controller: NodeProcess): Promise<void> {
    this.running.delete(controller.id)
    await controller.end('SIGTERM')
  }

  /** Waits until a leader describes a quorum that satisfies `isWanted`. */
  quorum(isWanted: (quorum: Quorum) => boolean, what: string): Promise<Quorum> {
    return until(
      async () => {
        for (const leader of this.running.values()) {
          const response = await request(leader, ApiKey.DescribeQuorum, 2, { topics: METADATA })
          const described = response as DescribeQuorumResponse | undefined
          const partition = described?.topics[0]?.partitions[0]
          if (partition?.errorCode !== ErrorCode.NONE) continue
          const quorum = { ...partition, leader }
          if (isWanted(quorum)) return quorum
        }
        await setTimeout(PAUSE_MS)
        return undefined
      },
      what,
      TIMEOUT_MS,
    )
  }

  /** Upgrades to a dynamic quorum (`kraft.version` 1). */
  async upgrade(): Promise<Quorum> {
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1 }]
    let response: Record<string, unknown> | undefined
    const isUpgraded = async (): Promise<Quorum | undefined> => {
      const quorum = await this.quorum(({ highWatermark }) => highWatermark > 0, 'a leader')
      response = await request(quorum.leader, ApiKey.UpdateFeatures, 2, { featureUpdates })
      if (response?.errorCode === ErrorCode.NONE) return quorum
      await setTimeout(PAUSE_MS)
      return undefined
    }
    // The voters must first report their supported versions, which they do periodically.
    return until(isUpgraded, 'the upgrade', TIMEOUT_MS).catch((error: Error) => {
      throw new Error(`${error.message}: ${response?.errorMessage}`, { cause: error })
    })
  }

  /** Promotes an observer to a voter. */
  add(controller: NodeProcess): Promise<VoterChange> {
    return this.#change('add', controller, (leader) =>
      request(leader, ApiKey.AddRaftVoter, 1, {
        clusterId: CLUSTER_ID,
        timeoutMs: 10_000,
        voterId: controller.id,
        voterDirectoryId: controller.directoryId,
        listeners: [{ name: 'CONTROLLER', host: HOST, port: controller.port }],
      }),
    )
  }

  /** Demotes a voter to an observer. */
  remove(controller: NodeProcess): Promise<VoterChange> {
    return this.#change('remove', controller, (leader) =>
      request(leader, ApiKey.RemoveRaftVoter, 0, {
        clusterId: CLUSTER_ID,
        voterId: controller.id,
        voterDirectoryId: controller.directoryId,
      }),
    )
  }

  async #change(
    type: VoterChange['type'],
    voter: NodeProcess,
    send: (leader: NodeProcess) => Promise<Record<string, unknown> | undefined>,
  ): Promise<VoterChange> {
    const isDone = ({ currentVoters }: Quorum): boolean =>
      currentVoters.some(({ replicaId }) => replicaId === voter.id) === (type === 'add')
    const seen: unknown[] = []
    let leader: NodeProcess | undefined
    return until(
      async () => {
        const quorum = await this.quorum(() => true, 'a leader')
        // The response may have been lost in a leader change.
        if (leader !== undefined && isDone(quorum)) return { type, voter, leader }
        leader = quorum.leader
        const response = await send(leader)
        seen.push(response)
        if (response?.errorCode === ErrorCode.NONE) return { type, voter, leader }
        if (response !== undefined && !RETRIABLE_ERRORS.includes(response.errorCode as number)) {
          throw new Error(
            `can't ${type} ${voter.id}: ${response.errorCode} ${response.errorMessage}`,
          )
        }
        await setTimeout(PAUSE_MS)
        return undefined
      },
      `to ${type} ${voter.id}`,
      TIMEOUT_MS,
    ).catch((error: Error) => {
      throw new Error(`${error.message}: ${JSON.stringify(seen.slice(-3))}`, { cause: error })
    })
  }
}

/** Sends a request. Returns undefined if there is no response. */
async function request(
  { port }: NodeProcess,
  apiKey: number,
  version: number,
  body: object,
): Promise<Record<string, unknown> | undefined> {
  const client = new WireClient(HOST, port)
  try {
    const response = await client.send(apiKey, version, body)
    return response.kind === 'response' ? response.body : undefined
  } catch {
    // The node is down.
    return undefined
  } finally {
    client.close()
  }
}
