import type { CoordinatorRecord } from '../../runtime/record.ts'
import { EMPTY_OUTCOME, type Outcome } from '../../runtime/state-machine.ts'
import type { GroupMetadataChange } from '../group-metadata.ts'
import type { GroupServices } from '../group-services.ts'
import { countTopics, sameSet } from '../modern/collections.ts'
import { regexOf } from '../modern/modern-member.ts'
import type { ResolvedRegularExpression } from '../modern/subscribing-group.ts'
import { regexesAfter } from '../modern/subscriptions.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerGroupMember } from './consumer-group-member.ts'
import { groupEpochRecord, regularExpressionRecord, regularExpressionTombstone } from './records.ts'

/** Checks whether the client is authorized to describe a topic. */
export type MayDescribe = (topic: string) => boolean

/**
 * Whether a member's regular expression changed and, if so, whether its matching topics are already
 * known (`resolved`) or not (`updated`).
 */
export type RegexChange = 'none' | 'updated' | 'resolved'

/** Minimum time in ms between two resolutions of a group's regular expressions. */
const MIN_REFRESH_INTERVAL_MS = 10_000

/**
 * Regular expression subscriptions. All of a group's expressions are resolved together,
 * asynchronously to heartbeats, and the group is then reassigned.
 */
export class RegexSubscriptions {
  /** Soft state: the groups whose expressions are being resolved. */
  readonly #resolving = new Set<string>()
  /** The last metadata version that added topics. Initially the version at load time. */
  #versionWithNewTopics: number
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    this.#versionWithNewTopics = services.metadata.version
  }

  /**
   * Handles the expression in a member's heartbeat (Kafka's `maybeUpdateRegularExpressions`).
   *
   * @throws KafkaError INVALID_REGULAR_EXPRESSION
   */
  update(
    group: ConsumerGroup,
    before: ConsumerGroupMember,
    updated: ConsumerGroupMember,
    mayDescribe: MayDescribe,
  ): { readonly change: RegexChange; readonly records: readonly CoordinatorRecord[] } {
    const { groupId, subscribedRegularExpressions } = group
    const [formerRegex, regex] = [regexOf(before), regexOf(updated)]
    const records: CoordinatorRecord[] = []
    let change: RegexChange = 'none'
    let isNew = false
    if (before.subscribedTopicRegex !== updated.subscribedTopicRegex) {
      change = 'updated'
      if (formerRegex !== undefined && subscribedRegularExpressions.get(formerRegex) === 1) {
        records.push(regularExpressionTombstone(groupId, formerRegex))
      }
      if (regex === undefined) {
        if (formerRegex !== undefined) change = 'resolved'
      } else if (!subscribedRegularExpressions.has(regex)) {
        this.services.regularExpressions.require(regex)
        isNew = true
      } else if (group.resolvedRegularExpressions.has(regex)) change = 'resolved'
    }
    if (isNew || subscribedRegularExpressions.size > 0) {
      this.#refresh(group, formerRegex, regex, isNew, mayDescribe)
    }
    return { change, records }
  }

  onMetadataUpdate({ hasNewTopics }: GroupMetadataChange): void {
    if (hasNewTopics) this.#versionWithNewTopics = this.services.metadata.version
  }

  #refresh(
    group: ConsumerGroup,
    formerRegex: string | undefined,
    regex: string | undefined,
    isNew: boolean,
    mayDescribe: MayDescribe,
  ): void {
    const { groupId, resolvedRegularExpressions } = group
    if (this.#resolving.has(groupId)) return
    const nowMs = this.services.clocks.logical.now()
    const [anyResolved] = resolvedRegularExpressions.values()
    // A timestamp in the future means that the wall clock was set back, so the age is unknown.
    const isAgeKnown = anyResolved !== undefined && anyResolved.timestampMs <= nowMs
    const sinceMs = isAgeKnown ? nowMs - anyResolved.timestampMs : undefined
    if (sinceMs !== undefined && sinceMs <= MIN_REFRESH_INTERVAL_MS) return
    const regexes = regexesAfter(group, formerRegex, regex)
    const isNeeded =
      isNew ||
      regexes.size !== resolvedRegularExpressions.size ||
      (anyResolved?.version ?? 0) < this.#versionWithNewTopics ||
      sinceMs === undefined ||
      sinceMs > this.services.config.consumerGroupRegexRefreshIntervalMs
    if (isNeeded && regexes.size > 0) this.#resolve(groupId, [...regexes.keys()], mayDescribe)
  }

  #resolve(groupId: string, regexes: readonly string[], mayDescribe: MayDescribe): void {
    const { clocks, context, logger, metadata, regularExpressions } = this.services
    const { version } = metadata
    const timestampMs = clocks.logical.now()
    this.#resolving.add(groupId)
    regularExpressions
      .resolve(regexes, metadata.topicNames(), mayDescribe)
      .then((resolved) => {
        this.#resolving.delete(groupId)
        const results = [...resolved].map(
          ([regex, topics]) => [regex, { topics, version, timestampMs }] as const,
        )
        void context.schedule(groupId, 'regex resolution', () =>
          this.#onResolved(groupId, new Map(results)),
        )
      })
      .catch((error: unknown) => {
        this.#resolving.delete(groupId)
        logger.error({ groupId, err: error }, 'failed to resolve regex subscriptions')
      })
  }

  /** Writes the matching topics, and bumps the group epoch if they changed. */
  #onResolved(
    groupId: string,
    results: ReadonlyMap<string, ResolvedRegularExpression>,
  ): Outcome<void> {
    const group = this.services.groups.consumer.get(groupId)
    if (group === undefined) return EMPTY_OUTCOME
    const topics = new Map(group.subscribedTopicNames)
    const records: CoordinatorRecord[] = []
    let isBumped = false
    for (const [regex, resolved] of results) {
      if (!group.subscribedRegularExpressions.has(regex)) continue
      const former = group.resolvedRegularExpressions.get(regex)?.topics ?? new Set<string>()
      records.push(regularExpressionRecord(groupId, regex, resolved))
      if (sameSet(former, resolved.topics)) continue
      isBumped = true
      countTopics(topics, 'byRegex', former, -1)
      countTopics(topics, 'byRegex', resolved.topics, 1)
    }
    const metadataHash = this.services.topicHashes.ofGroup(topics.keys())
    if (isBumped || metadataHash !== group.metadataHash) {
      const groupEpoch = group.groupEpoch + 1
      records.push(groupEpochRecord(groupId, groupEpoch, metadataHash))
      const nowMs = this.services.clocks.logical.monotonicMs()
      group.setMetadataRefreshed(nowMs, groupEpoch)
    }
    return { records, response: undefined }
  }
}
