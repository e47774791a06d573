import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../../src/protocol/schema/elect-leaders.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Client } from '../../../support/cluster/client.ts'
import type { SimulatedCluster } from '../cluster.ts'
import { DATA_DIRECTORY, type Machine } from '../machine.ts'
import { describeFiles, type LogCopy, pathOfLog, readLog, replaceLog } from './replica-files.ts'

const UNCLEAN = 1
const QUORUM_ELECTION_MS = 4_000
const ELECTION_ADVICE = '--election-type unclean'
/** A refused controller keeps the identity with which it may have voted. */
const VOTER_FILE = /^\/data\/(meta\.properties|bootstrap\.checkpoint) /
/** The possible pauses in ms between two stops or starts. The longest lets a session expire. */
const PAUSES_MS = [0, 0, 50, 700, 3_000]

/** Stops brokers, damages their files, starts them in any order, and follows the advice of errors. */
export class CarelessOperator {
  readonly counts = {
    'emptied directories': 0,
    'deleted partitions': 0,
    'restored backups': 0,
    'copied partitions': 0,
    'requested elections': 0,
    'accepted losses': 0,
  }
  /** The replicas whose log was removed, as `NODE PARTITION`, until a remedy permits them to lead. */
  readonly emptied = new Set<string>()
  readonly #client: Client
  readonly #backups = new Map<string, LogCopy>()
  readonly #filesAtStart = new Map<Machine, string>()
  private readonly cluster: SimulatedCluster
  private readonly partitions: readonly string[]

  constructor(cluster: SimulatedCluster, partitions: readonly string[]) {
    this.cluster = cluster
    this.partitions = partitions
    this.#client = new Client(cluster, 'operator')
  }

  /** Replaces some of the backups with copies from the running brokers. */
  backUp(): void {
    for (const machine of this.cluster.machines) {
      for (const name of this.#logsOf(machine)) {
        const key = `${machine.id} ${name}`
        if (this.#backups.has(key) && this.#client.pick([true, false])) continue
        this.#backups.set(key, readLog(machine, pathOfLog(machine, name)))
      }
    }
  }

  async stop(machines: readonly Machine[]): Promise<void> {
    const killRate = this.#client.pick([0, 0.5, 1, 1])
    for (const machine of this.#client.shuffle(machines)) {
      if (this.#client.random.fraction() >= killRate) await machine.close()
      machine.kill()
      await this.#client.pause(this.#client.pick(PAUSES_MS))
    }
  }

  damage(machine: Machine): void {
    const client = this.#client
    const names = this.#logsOf(machine)
    if (names.length === 0) return
    const name = client.pick(names)
    const path = pathOfLog(machine, name)!
    const directory = path.slice(0, path.lastIndexOf('/'))
    const backup = this.#backups.get(`${machine.id} ${name}`)
    const hasVotes = machine.hasController && directory === DATA_DIRECTORY
    const kind = client.pick(['empty', 'empty', 'delete', 'restore', 'restore'])
    // The quorum does not survive the loss of two metadata logs.
    if (kind === 'empty' && (!hasVotes || this.emptied.size === 0)) {
      machine.replaceDisk(directory)
      this.counts['emptied directories']++
    } else if (kind === 'restore' && backup !== undefined) {
      client.trace(`restores ${path} on ${machine.name}`)
      replaceLog(machine, path, backup)
      this.counts['restored backups']++
    } else {
      client.trace(`deletes ${path} on ${machine.name}`)
      machine.withDisk((disk) => disk.remove(path))
      this.counts['deleted partitions']++
    }
    for (const each of names) {
      if (pathOfLog(machine, each) === undefined) this.emptied.add(`${machine.id} ${each}`)
    }
  }

  async start(machines: readonly Machine[]): Promise<void> {
    const isEmptiedVoter = (machine: Machine): boolean =>
      machine.hasController && machine.withDisk((disk) => disk.list(DATA_DIRECTORY)!.length === 0)
    const voter = machines.find(isEmptiedVoter)
    await this.#startInAnyOrder(machines.filter((machine) => machine !== voter))
    if (voter === undefined) return
    // As the manual requires, the other voters elect a leader first. This one could elect an outdated voter.
    await this.#client.pause(QUORUM_ELECTION_MS)
    await this.#startInAnyOrder([voter])
  }

  async #startInAnyOrder(machines: readonly Machine[]): Promise<void> {
    for (const machine of this.#client.shuffle(machines)) {
      this.#start(machine)
      await this.#client.pause(this.#client.pick(PAUSES_MS))
      // The evidence of a loss must survive another restart.
      if (this.#client.random.int(5) > 0 || machine.refusal !== undefined) continue
      await this.stop([machine])
      this.#start(machine)
    }
  }

  /** Applies one of the remedies that each new error names. */
  async followAdvice(): Promise<void> {
    const { machines } = this.cluster
    for (const machine of machines) {
      if (machine.refusal !== undefined) await this.#remedy(machine, machine.refusal)
    }
    if (!machines.every(({ isUp }) => isUp)) return
    const errors = machines.flatMap((machine) => machine.leaderlessErrors.splice(0))
    if (errors.some((error) => error.includes(ELECTION_ADVICE))) await this.#elect()
  }

  async #remedy(machine: Machine, refusal: string): Promise<void> {
    assertInvariant(
      'a refused start changes no file',
      this.#filesOf(machine) === this.#filesAtStart.get(machine),
      () => `the files of ${machine.name} changed`,
    )
    const names = this.partitions.filter((name) => refusal.includes(name))
    const remedy = this.#client.pick(['copy', 'elect', 'accept'])
    if (remedy === 'elect' && refusal.includes(ELECTION_ADVICE)) await this.#elect()
    else if (remedy === 'accept') {
      machine.acceptLoss()
      for (const name of this.partitions) this.emptied.delete(`${machine.id} ${name}`)
      this.counts['accepted losses']++
    } else for (const name of names) await this.#copy(name, machine)
    this.#start(machine)
  }

  async #copy(name: string, target: Machine): Promise<void> {
    const source = this.#client.shuffle(this.cluster.machines).find((each) => pathOfLog(each, name))
    assertInvariant('advice works', source !== undefined, () => `no broker has ${name} to copy`)
    const wasRunning = source!.process !== undefined
    await this.stop([source!])
    this.#client.trace(`copies ${name} from ${source!.name} to ${target.name}`)
    const path = `${this.#client.pick(target.logDirectories)}/${name}`
    replaceLog(target, path, readLog(source!, pathOfLog(source!, name)))
    this.emptied.delete(`${target.id} ${name}`)
    this.counts['copied partitions']++
    if (wasRunning) this.#start(source!)
  }

  async #elect(): Promise<void> {
    this.#client.trace('requests unclean elections')
    this.emptied.clear()
    this.counts['requested elections']++
    const request = { electionType: UNCLEAN, topicPartitions: null, timeoutMs: 1_000 }
    for (const id of this.cluster.brokerIds) {
      await this.#client.request(id, ElectLeadersRequest, ElectLeadersResponse, request)
    }
  }

  #start(machine: Machine): void {
    this.#filesAtStart.set(machine, this.#filesOf(machine))
    machine.start()
  }

  #filesOf(machine: Machine): string {
    const files = machine.withDisk((disk) =>
      machine.logDirectories.flatMap((path) => describeFiles(disk, path)),
    )
    return files.filter((file) => !(machine.hasController && VOTER_FILE.test(file))).join('\n')
  }

  #logsOf(machine: Machine): string[] {
    return this.partitions.filter((name) => pathOfLog(machine, name) !== undefined)
  }
}
