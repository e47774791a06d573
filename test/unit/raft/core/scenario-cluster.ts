import { seededRandom } from '../../../../src/env/random.ts'
import { errorName, KafkaError } from '../../../../src/protocol/errors.ts'
import { NO_LEADER, type OffsetAndEpoch } from '../../../../src/raft/client.ts'
import { RaftCore } from '../../../../src/raft/core/core.ts'
import type { Effect } from '../../../../src/raft/core/effects.ts'
import type { EntryBatch, RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.ts'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.ts'
import type { VoterChange } from '../../../../src/raft/core/voter-changes.ts'
import {
  buildDataBatch,
  committedBatch,
  encodeEntries,
  encodeSnapshotHeader,
  entryBatches,
  readControlState,
} from '../../../../src/raft/records.ts'
import { VoterHistory } from '../../../../src/raft/voter-history.ts'
import {
  KRAFT_VERSIONS,
  type ReplicaKey,
  type Voter,
  VoterSet,
} from '../../../../src/raft/voter-set.ts'
import {
  formatBatch,
  formatContents,
  formatMessage,
} from '../../../support/raft/core/message-format.ts'

/** Small enough to split a snapshot into several chunks. */
const FETCH_BYTES = 100

type Of<T extends Effect['type']> = Extract<Effect, { type: T }>

/** Parses a voter name: `3`, or `3b` for the same id with another disk. */
const voterOf = (name: string | number): Voter => ({
  id: Number.parseInt(`${name}`, 10),
  directoryId: `disk-${name}`.padEnd(22, 'A'),
  endpoints: [],
  ...KRAFT_VERSIONS,
})

/** A replica with its own clock, and a log and a snapshot in memory. */
class ScenarioNode {
  nowMs = 1_000_000
  readonly core: RaftCore
  batches: EntryBatch[] = []
  snapshot: { readonly id: OffsetAndEpoch; readonly bytes: Buffer } | undefined
  fetchedBytes = Buffer.alloc(0)

  readonly id: number
  readonly membership: VoterHistory

  constructor(key: ReplicaKey, membership: VoterHistory, bootstrapServers: readonly number[] = []) {
    this.membership = membership
    this.id = key.id
    this.core = new RaftCore(
      {
        key,
        membership,
        bootstrapServers,
        quorumState: undefined,
        log: { epochs: [], endOffset: 0 },
        config: { ...defaultRaftConfig, fetchSnapshotMaxBytes: FETCH_BYTES },
        random: seededRandom(key.id),
      },
      this.nowMs,
    )
  }

  get role(): string {
    const { state } = this.core
    return `${state.name} in epoch ${state.epoch}`
  }
}

interface Message {
  readonly from: number
  readonly to: number
  readonly body: RaftRequest | RaftResponse
  readonly arrive: () => void
}

/** Replicas that execute scenario commands and trace all their actions. */
export class ScenarioCluster {
  readonly #nodes = new Map<number, ScenarioNode>()
  readonly #isolated = new Set<number>()
  /** The response callbacks, by request token. */
  readonly #responders = new Map<number, (response: RaftResponse) => void>()
  #messages: Message[] = []
  #lines: string[] = []

  /** Executes a command and returns its trace. */
  execute(line: string): string[] {
    const [command, first, ...words] = line.split(' ')
    const ids = [first, ...words].map(Number)
    const node = () => {
      const found = this.#nodes.get(Number(first))
      if (found === undefined) throw new Error(`there is no node ${first}`)
      return found
    }
    switch (command) {
      case 'start':
        this.#start(ids)
        break
      case 'elected':
        this.#start(ids)
        for (const next of ['deliver', 'deliver']) this.execute(next)
        return this.execute('status')
      case 'formatted':
        this.#start(ids, new VoterSet(ids.map(voterOf)))
        this.execute('deliver')
        this.execute('deliver')
        return this.execute('status')
      case 'join':
        this.#join(voterOf(first!), ids[1]!)
        break
      case 'add':
        this.#change(node(), { type: 'add', voter: voterOf(words[0]!) })
        break
      case 'update':
        this.#change(node(), { type: 'update', voter: voterOf(words[0]!) })
        break
      case 'upgrade':
        this.#change(node(), { type: 'upgrade' })
        break
      case 'remove':
        this.#change(node(), { type: 'remove', key: voterOf(words[0]!) })
        break
      case 'timeout':
        for (const id of ids) this.#timeout(this.#nodes.get(id)!)
        break
      case 'tick':
        this.#tick(node())
        break
      case 'deliver':
        this.#deliver()
        break
      case 'append':
        this.#append(node(), words)
        break
      case 'resign':
        this.#event(node(), () =>
          node().core.resign(node().core.leaderAndEpoch.epoch, node().nowMs),
        )
        break
      case 'isolate':
        this.#isolated.add(node().id)
        break
      case 'reconnect':
        this.#isolated.delete(node().id)
        break
      case 'snapshot':
        this.#takeSnapshot(node())
        break
      case 'status':
        for (const each of this.#nodes.values()) this.#trace(statusOf(each))
        break
      default:
        throw new Error(`unknown scenario command: ${command}`)
    }
    return this.#lines.splice(0)
  }

  #trace(line: string): void {
    this.#lines.push(line)
  }

  /** @param formatted the voters of the bootstrap snapshot; if omitted, the quorum is static */
  #start(ids: readonly number[], formatted?: VoterSet): void {
    for (const id of ids) {
      const membership = formatted
        ? new VoterHistory({ ...readControlState([]), kraftVersion: 1, voters: formatted })
        : VoterHistory.ofConfigured(VoterSet.ofIds(ids))
      this.#nodes.set(id, new ScenarioNode(voterOf(id), membership))
    }
    for (const node of this.#nodes.values()) this.#event(node, () => node.core.tick(node.nowMs))
  }

  #join(key: ReplicaKey, bootstrapServer: number): void {
    const node = new ScenarioNode(key, VoterHistory.ofConfigured(new VoterSet([])), [
      bootstrapServer,
    ])
    this.#nodes.set(key.id, node)
    this.#event(node, () => node.core.tick(node.nowMs))
  }

  #change(node: ScenarioNode, change: VoterChange): void {
    this.#event(node, () => {
      try {
        node.core.changeVoters(change, node.nowMs)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.#trace(`${node.id} rejects: ${errorName(error.code)}, ${error.message}`)
      }
    })
  }

  /** Advances one node's clock until its role changes, dropping its earlier messages. */
  #timeout(node: ScenarioNode): void {
    const { role } = node
    while (node.role === role) {
      this.#messages = this.#messages.filter(({ from }) => from !== node.id)
      this.#advance(node)
    }
  }

  /** Advances one node's clock until it sends a message. */
  #tick(node: ScenarioNode): void {
    const { length } = this.#messages
    while (this.#messages.length === length) this.#advance(node)
  }

  #advance(node: ScenarioNode): void {
    node.nowMs = Math.max(node.nowMs + 1, node.core.wakeAtMs)
    this.#event(node, () => node.core.tick(node.nowMs))
  }

  /** Delivers messages until none remain. */
  #deliver(): void {
    this.#deliverAll()
    // Retry the rejected requests.
    for (const node of this.#nodes.values()) {
      if (node.core.wakeAtMs <= node.nowMs + defaultRaftConfig.retryBackoffMs) this.#advance(node)
    }
    this.#deliverAll()
  }

  #deliverAll(): void {
    for (let next = this.#messages.shift(); next; next = this.#messages.shift()) {
      const { from, to, body, arrive } = next
      const isLost = this.#isolated.has(from) || this.#isolated.has(to)
      this.#trace(`${from} -> ${to}  ${formatMessage(body)}${isLost ? ' (lost)' : ''}`)
      if (!isLost) arrive()
    }
  }

  #append(node: ScenarioNode, values: readonly string[]): void {
    this.#event(node, () => {
      const { epoch } = node.core.leaderAndEpoch
      node.core.append(
        epoch,
        values.map((value) => Buffer.from(value)),
        node.nowMs,
      )
    })
  }

  /** Takes a snapshot at the high watermark and deletes the log before it. */
  #takeSnapshot(node: ScenarioNode): void {
    const offset = node.core.highWatermark!
    const id = { offset, epoch: node.core.log.epochAt(offset - 1)! }
    const { kraftVersion, voters } = node.membership.before(offset)
    const values = node.batches.flatMap((batch) => committedBatch(batch)?.records ?? [])
    const bytes = Buffer.concat([
      encodeSnapshotHeader(id.epoch, 0, 0, kraftVersion > 0 ? voters : undefined),
      buildDataBatch(values, { baseOffset: 1, epoch: id.epoch, timestampMs: 0 }),
    ])
    node.snapshot = { id, bytes }
    node.batches = node.batches.filter(({ baseOffset }) => baseOffset >= offset)
    node.core.snapshotCreated(id)
    node.core.logStartAdvanced(id)
    this.#trace(`${node.id} has a snapshot ${offset}-${id.epoch}, and its log begins there`)
  }

  #event(node: ScenarioNode, event: () => void): void {
    // The node has been replaced.
    if (this.#nodes.get(node.id) !== node) return
    const { role } = node
    event()
    const effects = node.core.takeEffects()
    if (node.role !== role) this.#trace(`${node.id} is ${node.role}`)
    for (const effect of effects) this.#perform(node, effect)
    const lastAppend = effects.findLast((effect) => effect.type === 'append')
    if (lastAppend === undefined) return
    this.#event(node, () => node.core.appendCompleted(lastAppend.appendId, node.nowMs))
  }

  #perform(node: ScenarioNode, effect: Effect): void {
    const { id } = node
    switch (effect.type) {
      case 'send':
        this.#send(node, effect)
        return
      case 'reply':
        this.#respond(effect.token, effect.response)
        return
      case 'replyWithEntries': {
        const { fromOffset, upToOffset, response, token } = effect
        const batches = node.batches.filter(
          ({ baseOffset, endOffset }) => baseOffset >= fromOffset && endOffset <= upToOffset,
        )
        this.#respond(token, { ...response, batches })
        return
      }
      case 'replyWithSnapshot': {
        const { bytes } = node.snapshot!
        const { position } = effect.response
        const chunk = bytes.subarray(position, position + effect.maxBytes)
        this.#respond(effect.token, { ...effect.response, size: bytes.length, bytes: chunk })
        return
      }
      case 'persist':
        this.#trace(`${id} persists ${epochAndVote(effect.state)}`)
        return
      case 'append':
        node.batches.push(...batchesOf(effect))
        this.#trace(`${id} appends ${batchesOf(effect).map(formatBatch).join(', ')}`)
        return
      case 'truncate':
        node.batches = node.batches.filter(({ endOffset }) => endOffset <= effect.endOffset)
        this.#trace(`${id} truncates its log to ${effect.endOffset}`)
        return
      case 'commit':
        this.#trace(`${id} advances its high watermark to ${effect.highWatermark}`)
        return
      case 'leaderChange':
        this.#trace(`${id} knows ${leaderOf(effect)}`)
        return
      case 'storeSnapshotChunk':
        node.fetchedBytes = Buffer.concat([node.fetchedBytes, effect.bytes])
        return
      case 'installSnapshot':
        node.snapshot = { id: effect.snapshotId, bytes: node.fetchedBytes }
        node.batches = []
        this.#trace(`${id} installs the snapshot (${textOf(node.fetchedBytes)})`)
    }
  }

  #send(node: ScenarioNode, { to, correlationId, request }: Of<'send'>): void {
    const from = node.id
    const receiver = this.#nodes.get(to)!
    const arrive = () => {
      const token = this.#responders.size + 1
      this.#responders.set(token, (response) => {
        const arrive = () =>
          this.#event(node, () => node.core.handleResponse(to, correlationId, response, node.nowMs))
        this.#messages.push({ from: to, to: from, body: response, arrive })
      })
      this.#event(receiver, () => receiver.core.handleRequest(token, request, receiver.nowMs))
    }
    this.#messages.push({ from, to, body: request, arrive })
  }

  #respond(token: number, response: RaftResponse): void {
    this.#responders.get(token)!(response)
  }
}

function batchesOf({ entries, baseOffset, endOffset, epoch }: Of<'append'>): readonly EntryBatch[] {
  if (entries.kind === 'fetched') return entries.batches
  const bytes = encodeEntries(entries, { baseOffset, epoch, timestampMs: 0 })
  return [{ baseOffset, endOffset, epoch, bytes }]
}

const textOf = (bytes: Buffer): string =>
  entryBatches(bytes).map(formatContents).filter(Boolean).join(' ')

function epochAndVote({ epoch, leaderId, votedKey }: Of<'persist'>['state']): string {
  const vote = votedKey === undefined ? '' : `, a vote for ${votedKey.id}`
  const leader = leaderId === NO_LEADER ? '' : `, led by ${leaderId}`
  return `epoch ${epoch}${vote}${leader}`
}

function leaderOf({ leaderId, epoch }: Of<'leaderChange'>): string {
  return leaderId === NO_LEADER
    ? `of no leader in epoch ${epoch}`
    : `${leaderId} as the leader of epoch ${epoch}`
}

function statusOf({ id, role, batches, core }: ScenarioNode): string {
  const log = batches.map(formatBatch).join(', ') || 'nothing'
  return `${id} is ${role}; log from ${core.log.startOffset}: ${log}; committed: ${core.highWatermark ?? '?'}`
}
