// The topics that a command reads, and the failures of some of them.

import { isRetriable } from '../../../../client/retry.ts'
import { NetworkError } from '../../../../env/net/network.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { adviceOf, problemOf } from '../../../../util/error-message.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import type { TopicList } from '../../../cluster-client/consumer/subscription.ts'
import {
  fetchMetadata,
  noLeaderError,
  TopicGoneError,
  type TopicMetadata,
  topicError,
} from '../../../cluster-client/metadata.ts'
import {
  isTopicPattern,
  matchesTopicPattern,
  selectTopics,
  splitTopicList,
} from '../../../cluster-client/topic-selection.ts'
import type { CommandContext } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { ReadOptions, TopicRanges } from './topic-ranges.ts'

const MAX_NAMED_INTERNAL = 3

export interface OpenOptions {
  readonly partition: number | undefined
  /** Whether the command also reads topics that are created later. */
  readonly follows: boolean
  /** Whether the command waits later for the partitions without a leader. */
  readonly awaitsLeadersLater: boolean
  readonly open: (topic: string, omitsLeaderless: boolean) => Promise<TopicRanges>
}

export interface OpenTopics {
  readonly brokers: ClusterClient
  readonly options: ReadOptions
  readonly set: TopicSet
  /** The topics that could be opened, in the order of their names. */
  readonly opened: readonly TopicRanges[]
}

const isTopicFailure = (error: unknown): boolean =>
  error instanceof KafkaError || error instanceof TopicGoneError || error instanceof NetworkError

/** Depends only on the arguments, so that a pattern has the same output for any number of topics. */
export const isSeveralTopics = (args: readonly string[]): boolean =>
  args.length > 1 || args.some((each) => isTopicPattern(each) || each.includes(','))

/** With several topics, the failure of one is reported, and the command continues with the others. */
export class TopicSet implements TopicList {
  readonly isSeveral: boolean
  /** The names and patterns. */
  readonly selectors: readonly string[]
  readonly #patterns: readonly string[]
  /** The topics that were named, or that a pattern has matched. */
  readonly #names: Set<string>
  readonly #topicIds = new Map<string, string>()
  readonly #failed = new Set<string>()
  #existing: readonly string[] = []
  private readonly call: CommandContext

  /** @throws UsageError */
  constructor(call: CommandContext, args: readonly string[]) {
    this.call = call
    this.isSeveral = isSeveralTopics(args)
    this.selectors = this.isSeveral ? args.flatMap(splitTopicList) : args
    if (this.selectors.length === 0) throw new UsageError('specify a topic or a pattern')
    this.#patterns = this.selectors.filter(isTopicPattern)
    this.#names = new Set(this.selectors.filter((each) => !isTopicPattern(each)))
  }

  get names(): readonly string[] {
    return [...this.#names].sort()
  }

  /** Whether no topic is left to follow, and no pattern can find another. */
  get isExhausted(): boolean {
    return this.#patterns.length === 0 && this.#failed.size === this.#names.size
  }

  hasFailed(topic: string): boolean {
    return this.#failed.has(topic)
  }

  /** Reports the first failure of a topic. @throws the error, if it ends the command */
  fail(topic: string, error: unknown): void {
    if (!this.isSeveral || !isTopicFailure(error)) throw error
    if (this.#failed.has(topic)) return
    this.#failed.add(topic)
    this.#report([`cannot read topic ${topic}: ${problemOf(error)}`, ...adviceOf(error)].join('. '))
  }

  /** Runs a step of one topic. @returns undefined if it has failed @throws as {@link fail} */
  async attempt<T>(topic: string, step: () => Promise<T>): Promise<T | undefined> {
    try {
      return await step()
    } catch (error) {
      this.fail(topic, error)
      return undefined
    }
  }

  /** Resolves the ranges of the topics that can be read, in the order of their names. */
  async open(options: OpenOptions): Promise<TopicRanges[]> {
    const { awaitsLeadersLater, open } = options
    if (!this.isSeveral) return [await open(this.selectors[0]!, awaitsLeadersLater)]
    const found = await this.#awaitLeaders(options)
    this.#reportUnmatched(options.follows)
    const opened = await mapInBatches(this.#withPartition(found, options.partition), (metadata) => {
      const topic = metadata.name!
      const obstacle = obstacleOf(metadata, options)
      if (obstacle !== undefined) this.fail(topic, obstacle)
      if (topicError(metadata) !== undefined) return Promise.resolve(undefined)
      // The partitions that have a leader are still read.
      return this.attempt(topic, () => open(topic, awaitsLeadersLater || obstacle !== undefined))
    })
    return opened.filter((each) => each !== undefined)
  }

  /** Omits the topics that have failed, until they are created again. */
  async fetchMetadata(brokers: ClusterClient): Promise<readonly TopicMetadata[]> {
    if (this.#patterns.length > 0) await this.#matchPatterns(brokers)
    // A request by name reveals the deletion of a topic, which a list would only omit.
    const found = await brokers.topics(this.names)
    for (const { name, topicId, errorCode } of found) {
      if (errorCode !== ErrorCode.NONE) continue
      if (this.#topicIds.get(name!) !== topicId) this.#failed.delete(name!)
      this.#topicIds.set(name!, topicId)
    }
    return found
      .filter(({ name }) => !this.#failed.has(name!))
      .sort((a, b) => (a.name! < b.name! ? -1 : 1))
  }

  async #matchPatterns(brokers: ClusterClient): Promise<void> {
    const response = await fetchMetadata(brokers)
    if (response.brokers.length === 0) {
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, 'the Metadata response lists no brokers')
    }
    this.#existing = response.topics.map(({ name }) => name!)
    for (const name of selectTopics(this.#patterns, this.#existing).topics) this.#names.add(name)
  }

  /** Waits once for all topics, instead of one retry timeout for each topic without a leader. */
  async #awaitLeaders(options: OpenOptions): Promise<readonly TopicMetadata[]> {
    const { brokers } = await this.call.kafka()
    let found: readonly TopicMetadata[] = []
    let obstacle: KafkaError | undefined
    try {
      await brokers.withFailover(async () => {
        found = await this.fetchMetadata(brokers)
        obstacle = found.map((each) => obstacleOf(each, options)).find(isRetriable)
        if (obstacle !== undefined) throw obstacle
      })
    } catch (error) {
      if (error !== obstacle) throw error
    }
    return found
  }

  /** A pattern selects only the topics that have the partition, unless none has. */
  #withPartition(found: readonly TopicMetadata[], partition = 0): readonly TopicMetadata[] {
    const wanted = found.filter(
      (each) =>
        partition < each.partitions.length ||
        topicError(each) !== undefined ||
        this.selectors.includes(each.name!),
    )
    if (wanted.length === 0 && found.length > 0) {
      this.#report(`no selected topic has a partition ${partition}`)
    }
    return wanted
  }

  #reportUnmatched(follows: boolean): void {
    for (const pattern of selectTopics(this.#patterns, this.#existing).unmatched) {
      const internal = this.#existing.filter((name) => matchesTopicPattern(name, pattern))
      const examples = internal.sort().slice(0, MAX_NAMED_INTERNAL).join(', ')
      const hint = examples && `; internal topics such as ${examples} are read only by name`
      if (follows) this.call.notify(`no topic matches ${pattern} yet${hint}`)
      else this.#report(`no topic matches ${pattern}${hint}`)
    }
  }

  #report(message: string): void {
    this.call.notify(message)
    this.call.setExitCode?.(1)
  }
}

/** Returns the reason why some selected partitions of a topic cannot be read now. */
function obstacleOf(
  metadata: TopicMetadata,
  { partition, awaitsLeadersLater }: OpenOptions,
): KafkaError | undefined {
  const error = topicError(metadata)
  if (error !== undefined || awaitsLeadersLater) return error
  const leaderless = metadata.partitions.find(
    ({ leaderId, partitionIndex }) =>
      leaderId < 0 && partitionIndex === (partition ?? partitionIndex),
  )
  return leaderless && noLeaderError(metadata.name!, leaderless.partitionIndex)
}
