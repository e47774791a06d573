import type { BrokerServices } from '../../../../src/broker/services.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
} from '../../../../src/protocol/schema/alter-replica-log-dirs.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { Actors } from '../actors.ts'
import type { CrashBudget } from '../crash-budget.ts'
import { DATA_DIRECTORY, LOG_DIRECTORIES, type Machine } from '../machine.ts'
import type { ModelClient } from '../model-client.ts'
import type { SimulationContext } from '../simulated-workload.ts'

/** Moves replicas between log directories, and breaks, repairs and replaces those directories. */
export class DiskWorkload {
  readonly #actors: Actors
  /** The broker with the latest move, which is the preferred target of a failure. */
  #moving: Machine | undefined
  private readonly context: SimulationContext
  private readonly budget: CrashBudget

  constructor(context: SimulationContext, budget: CrashBudget) {
    this.context = context
    this.budget = budget
    this.#actors = new Actors(context)
  }

  /** Throttles the moves in half of the runs, so that failures leave partial copies. */
  async setUp(): Promise<void> {
    if (this.context.cluster.random.int(2) === 0) await this.#throttle(100)
  }

  start(): void {
    this.#actors.repeat('balancer', 300, (client) => () => this.#move(client))
    this.#actors.repeat('technician', 100, (client) => () => this.#breakDisk(client))
  }

  /** Advances time until all disks are repaired. */
  stop(): Promise<void> {
    return this.#actors.stop()
  }

  async finish(): Promise<void> {
    const { cluster, waitUntil } = this.context
    await cluster.world.run(this.#throttle(1_000_000))
    await waitUntil('all replicas are in their assigned directories', () =>
      cluster.machines.every((machine) => !machine.hasBroker || isPlaced(machine)),
    )
  }

  #throttle(bytesPerSecond: number): Promise<void> {
    const config = { 'replica.alter.log.dirs.io.max.bytes.per.second': `${bytesPerSecond}` }
    return this.#actors.client('throttler').configure(ConfigResourceType.BROKER, '', config)
  }

  async #move(client: ModelClient): Promise<void> {
    const { machines, brokerIds } = this.context.cluster
    const machine = machines[client.pick(brokerIds) - 1]!
    const logs = [...(machine.broker?.logs.logs() ?? [])]
    if (logs.length === 0) return
    const { topic, partition } = client.pick(logs)
    // The current directory cancels a move.
    const path = client.pick(LOG_DIRECTORIES)
    const response = await client.request(
      machine.id,
      AlterReplicaLogDirsRequest,
      AlterReplicaLogDirsResponse,
      {
        dirs: [{ path, topics: [{ name: topic, partitions: [partition] }] }],
      },
    )
    const request = `AlterReplicaLogDirs ${topic}-${partition} to ${path} on ${machine.id}`
    const errorCode = response?.results[0]?.partitions[0]?.errorCode
    if (client.succeeded(request, errorCode, [ErrorCode.REPLICA_NOT_AVAILABLE]))
      this.#moving = machine
  }

  async #breakDisk(client: ModelClient): Promise<void> {
    const { counters } = this.context
    const machine = this.#moving
    if (!machine?.isUp || !this.budget.allows(machine, 'power failure')) return
    const directory = client.pick([...LOG_DIRECTORIES, ...LOG_DIRECTORIES, DATA_DIRECTORY])
    const release = this.budget.reserve(machine)
    const fault = {
      directory,
      failsReads: client.random.int(2) === 0,
      delay: client.pick([0, client.random.int(4), client.random.int(25)]),
      errors: client.pick([1, Number.POSITIVE_INFINITY]),
    }
    const isAtStartup = client.random.int(2) === 0
    if (isAtStartup) await stop(client, machine)
    client.trace(`breaks a disk of ${machine.name}: ${JSON.stringify(fault)}`)
    machine.diskFault = fault
    machine.start()
    await client.pause(500 + client.random.int(2_000))
    if (machine.process?.logs?.directories.some(({ offline }) => offline))
      counters['offline directories']++
    await client.until(async () => (hasOfflineLeader(machine) ? undefined : true))
    await stop(client, machine)
    machine.diskFault = undefined
    // A voter that loses its metadata log must be replaced in the quorum, as the Raft simulation does.
    const isReplaced =
      client.random.int(2) === 0 && (directory !== DATA_DIRECTORY || !machine.hasController)
    if (isReplaced) machine.replaceDisk(directory)
    if (isReplaced || fault.delay < 0) counters[isReplaced ? 'replaced disks' : 'returned disks']++
    machine.start()
    release()
    await client.pause(client.random.int(1_000))
  }
}

/** Ends a node's process, cleanly or not. */
async function stop(client: Client, machine: Machine): Promise<void> {
  if (client.random.int(2) === 0) void machine.close()
  await client.until(async () => (machine.process?.isClosing ? undefined : true))
  machine.kill()
}

/** Returns the replicas that a broker's metadata assigns to it. */
function replicasOf({ metadata, nodeId }: BrokerServices) {
  return [...metadata.topicsByName.values()].flatMap(({ name, partitions }) =>
    [...partitions].flatMap(([index, { replicas, directories, leader }]) => {
      const directoryId = directories[replicas.indexOf(nodeId)]
      return directoryId === undefined ? [] : { topic: name, index, directoryId, leader }
    }),
  )
}

/** Returns whether the controller has yet to move a leadership away from a failed directory. */
function hasOfflineLeader({ broker, isUp }: Machine): boolean {
  if (broker === undefined || !isUp) return false
  return replicasOf(broker).some(
    ({ topic, index, leader }) =>
      leader === broker.nodeId && broker.logs.log(topic, index)?.offline,
  )
}

function isPlaced({ broker }: Machine): boolean {
  if (broker === undefined || [...broker.logs.futures.all()].length > 0) return false
  return replicasOf(broker).every(({ topic, index, directoryId }) => {
    const log = broker.logs.log(topic, index)
    return log !== undefined && broker.logs.directoryOf(log).directoryId === directoryId
  })
}
