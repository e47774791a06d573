import { seededRandom } from '../../../../src/env/random.js'
import { errorName, KafkaError } from '../../../../src/protocol/errors.js'
import { NO_LEADER, type OffsetAndEpoch } from '../../../../src/raft/client.js'
import { RaftCore } from '../../../../src/raft/core/core.js'
import type { Effect } from '../../../../src/raft/core/effects.js'
import type { EntryBatch, RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.js'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.js'
import type { VoterChange } from '../../../../src/raft/core/voter-changes.js'
import {
  buildDataBatch,
  committedBatch,
  encodeEntries,
  encodeSnapshotHeader,
  entryBatches,
  readControlState,
} from '../../../../src/raft/records.js'
import { VoterHistory } from '../../../../src/raft/voter-history.js'
import {
  KRAFT_VERSIONS,
  type ReplicaKey,
  type Voter,
  VoterSet,
} from '../../../../src/raft/voter-set.js'
import { contentsOf, entriesOf, told } from '../../../support/raft/core/story-words.js'

/** Small, so that a snapshot goes over in pieces. */
const FETCH_BYTES = 100

type Of<T extends Effect['type']> = Extract<Effect, { type: T }>

/** `3`, or `3b` for who has the id of a voter and another disk. */
const voterOf = (name: string | number): Voter => ({
  id: Number.parseInt(`${name}`, 10),
  directoryId: `disk-${name}`.padEnd(22, 'A'),
  endpoints: [],
  ...KRAFT_VERSIONS,
})

/** A replica with its own clock, and a log and a snapshot in memory. */
class StoryNode {
  nowMs = 1_000_000
  readonly core: RaftCore
  batches: EntryBatch[] = []
  snapshot: { readonly id: OffsetAndEpoch; readonly bytes: Buffer } | undefined
  fetchedBytes = Buffer.alloc(0)

  readonly id: number

  constructor(
    key: ReplicaKey,
    readonly membership: VoterHistory,
    bootstrapServers: readonly number[] = [],
  ) {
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

/** Replicas that do nothing but what a story tells them to, and say all of what they do. */
export class StoryCluster {
  readonly #nodes = new Map<number, StoryNode>()
  readonly #cutOff = new Set<number>()
  /** By token: where the answer goes. */
  readonly #askers = new Map<number, (response: RaftResponse) => void>()
  #messages: Message[] = []
  #lines: string[] = []

  /** Does what a line of a story says. @returns what came of it */
  tell(line: string): string[] {
    const [verb, first, ...words] = line.split(' ')
    const ids = [first, ...words].map(Number)
    const node = () => {
      const found = this.#nodes.get(Number(first))
      if (found === undefined) throw new Error(`there is no node ${first}`)
      return found
    }
    switch (verb) {
      case 'start':
        this.#start(ids)
        break
      case 'elected':
        this.#start(ids)
        for (const next of ['deliver', 'deliver']) this.tell(next)
        return this.tell('status')
      case 'formatted':
        this.#start(ids, new VoterSet(ids.map(voterOf)))
        this.tell('deliver')
        this.tell('deliver')
        return this.tell('status')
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
      case 'cut-off':
        this.#cutOff.add(node().id)
        break
      case 'reconnect':
        this.#cutOff.delete(node().id)
        break
      case 'snapshot':
        this.#takeSnapshot(node())
        break
      case 'status':
        for (const each of this.#nodes.values()) this.#say(statusOf(each))
        break
      default:
        throw new Error(`no story knows the verb ${verb}`)
    }
    return this.#lines.splice(0)
  }

  #say(line: string): void {
    this.#lines.push(line)
  }

  /** @param formatted the voters that a snapshot says; otherwise they are configured */
  #start(ids: readonly number[], formatted?: VoterSet): void {
    for (const id of ids) {
      const membership = formatted
        ? new VoterHistory({ ...readControlState([]), kraftVersion: 1, voters: formatted })
        : VoterHistory.ofConfigured(VoterSet.ofIds(ids))
      this.#nodes.set(id, new StoryNode(voterOf(id), membership))
    }
    for (const node of this.#nodes.values()) this.#event(node, () => node.core.tick(node.nowMs))
  }

  #join(key: ReplicaKey, bootstrapServer: number): void {
    const node = new StoryNode(key, VoterHistory.ofConfigured(new VoterSet([])), [bootstrapServer])
    this.#nodes.set(key.id, node)
    this.#event(node, () => node.core.tick(node.nowMs))
  }

  #change(node: StoryNode, change: VoterChange): void {
    this.#event(node, () => {
      try {
        node.core.changeVoters(change, node.nowMs)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.#say(`${node.id} refuses: ${errorName(error.code)}, ${error.message}`)
      }
    })
  }

  /** Time passes for this node alone, until it takes on another role; what it says meanwhile is lost. */
  #timeout(node: StoryNode): void {
    const { role } = node
    while (node.role === role) {
      this.#messages = this.#messages.filter(({ from }) => from !== node.id)
      this.#pass(node)
    }
  }

  /** Time passes for this node alone, until it has something to say. */
  #tick(node: StoryNode): void {
    const { length } = this.#messages
    while (this.#messages.length === length) this.#pass(node)
  }

  #pass(node: StoryNode): void {
    node.nowMs = Math.max(node.nowMs + 1, node.core.wakeAtMs)
    this.#event(node, () => node.core.tick(node.nowMs))
  }

  /** Every message arrives, and those that follow from it, until all is quiet. */
  #deliver(): void {
    this.#deliverAll()
    // Who was refused asks again.
    for (const node of this.#nodes.values()) {
      if (node.core.wakeAtMs <= node.nowMs + defaultRaftConfig.retryBackoffMs) this.#pass(node)
    }
    this.#deliverAll()
  }

  #deliverAll(): void {
    for (let next = this.#messages.shift(); next; next = this.#messages.shift()) {
      const { from, to, body, arrive } = next
      const isLost = this.#cutOff.has(from) || this.#cutOff.has(to)
      this.#say(`${from} -> ${to}  ${told(body)}${isLost ? ' (lost)' : ''}`)
      if (!isLost) arrive()
    }
  }

  #append(node: StoryNode, values: readonly string[]): void {
    this.#event(node, () => {
      const { epoch } = node.core.leaderAndEpoch
      node.core.append(
        epoch,
        values.map((value) => Buffer.from(value)),
        node.nowMs,
      )
    })
  }

  /** Of all that is committed; the log before it goes. */
  #takeSnapshot(node: StoryNode): void {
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
    this.#say(`${node.id} has a snapshot ${offset}-${id.epoch}, and its log begins there`)
  }

  #event(node: StoryNode, event: () => void): void {
    // Another has taken its place.
    if (this.#nodes.get(node.id) !== node) return
    const { role } = node
    event()
    const effects = node.core.takeEffects()
    if (node.role !== role) this.#say(`${node.id} is ${node.role}`)
    for (const effect of effects) this.#perform(node, effect)
    const lastAppend = effects.findLast((effect) => effect.type === 'append')
    if (lastAppend === undefined) return
    this.#event(node, () => node.core.appendCompleted(lastAppend.appendId, node.nowMs))
  }

  #perform(node: StoryNode, effect: Effect): void {
    const { id } = node
    switch (effect.type) {
      case 'send':
        this.#ask(node, effect)
        return
      case 'reply':
        this.#answer(effect.token, effect.response)
        return
      case 'replyWithEntries': {
        const { fromOffset, upToOffset, response, token } = effect
        const batches = node.batches.filter(
          ({ baseOffset, endOffset }) => baseOffset >= fromOffset && endOffset <= upToOffset,
        )
        this.#answer(token, { ...response, batches })
        return
      }
      case 'replyWithSnapshot': {
        const { bytes } = node.snapshot!
        const { position } = effect.response
        const piece = bytes.subarray(position, position + effect.maxBytes)
        this.#answer(effect.token, { ...effect.response, size: bytes.length, bytes: piece })
        return
      }
      case 'persist':
        this.#say(`${id} remembers ${epochAndVote(effect.state)}`)
        return
      case 'append':
        node.batches.push(...batchesOf(effect))
        this.#say(`${id} appends ${batchesOf(effect).map(entriesOf).join(', ')}`)
        return
      case 'truncate':
        node.batches = node.batches.filter(({ endOffset }) => endOffset <= effect.endOffset)
        this.#say(`${id} cuts its log off at ${effect.endOffset}`)
        return
      case 'commit':
        this.#say(`${id} has everything before ${effect.highWatermark} committed`)
        return
      case 'leaderChange':
        this.#say(`${id} knows ${leaderOf(effect)}`)
        return
      case 'storeSnapshotChunk':
        node.fetchedBytes = Buffer.concat([node.fetchedBytes, effect.bytes])
        return
      case 'installSnapshot':
        node.snapshot = { id: effect.snapshotId, bytes: node.fetchedBytes }
        node.batches = []
        this.#say(`${id} begins its log anew after (${textOf(node.fetchedBytes)})`)
    }
  }

  #ask(node: StoryNode, { to, correlationId, request }: Of<'send'>): void {
    const from = node.id
    const receiver = this.#nodes.get(to)!
    const arrive = () => {
      const token = this.#askers.size + 1
      this.#askers.set(token, (response) => {
        const arrive = () =>
          this.#event(node, () => node.core.handleResponse(to, correlationId, response, node.nowMs))
        this.#messages.push({ from: to, to: from, body: response, arrive })
      })
      this.#event(receiver, () => receiver.core.handleRequest(token, request, receiver.nowMs))
    }
    this.#messages.push({ from, to, body: request, arrive })
  }

  #answer(token: number, response: RaftResponse): void {
    this.#askers.get(token)!(response)
  }
}

function batchesOf({ entries, baseOffset, endOffset, epoch }: Of<'append'>): readonly EntryBatch[] {
  if (entries.kind === 'fetched') return entries.batches
  const bytes = encodeEntries(entries, { baseOffset, epoch, timestampMs: 0 })
  return [{ baseOffset, endOffset, epoch, bytes }]
}

const textOf = (bytes: Buffer): string =>
  entryBatches(bytes).map(contentsOf).filter(Boolean).join(' ')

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

function statusOf({ id, role, batches, core }: StoryNode): string {
  const log = batches.map(entriesOf).join(', ') || 'nothing'
  return `${id} is ${role}; from ${core.log.startOffset} on it has ${log}; committed: ${core.highWatermark ?? '?'}`
}
