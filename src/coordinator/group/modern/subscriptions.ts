import { bucketsOfCopiedSet, inHashOrder, javaHashCode } from '../../../protocol/java/hash.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { SubscriptionType } from './assignor.ts'
import { type Counts, count, countTopics, type SubscriptionCounts } from './collections.ts'
import { regexOf, type SubscribingMember } from './modern-member.ts'
import type { ResolvedRegularExpression, SubscribingGroup } from './subscribing-group.ts'

/** The combined subscription of a group's members. */
export interface GroupSubscription {
  readonly regexes: ReadonlyMap<string, number>
  readonly topics: SubscriptionCounts
}

/**
 * Returns the group's subscription after a member update.
 *
 * @param before the member before the update; a new member has an empty subscription
 */
export function subscriptionAfter(
  group: SubscribingGroup,
  before: SubscribingMember,
  after: SubscribingMember,
): GroupSubscription {
  const topics = new Map(group.subscribedTopicNames)
  countTopics(topics, 'byName', before.subscribedTopicNames, -1)
  countTopics(topics, 'byName', after.subscribedTopicNames, 1)
  const [formerRegex, regex] = [regexOf(before), regexOf(after)]
  const { subscribedRegularExpressions: counts } = group
  if (formerRegex !== undefined && formerRegex !== regex && counts.get(formerRegex) === 1) {
    const former = group.resolvedRegularExpressions.get(formerRegex)
    if (former !== undefined) countTopics(topics, 'byRegex', former.topics, -1)
  }
  return { regexes: regexesAfter(group, formerRegex, regex), topics }
}

/** Returns the member count of each regular expression after one member changes its own. */
export function regexesAfter(
  { subscribedRegularExpressions }: SubscribingGroup,
  former: string | undefined,
  regex: string | undefined,
): ReadonlyMap<string, number> {
  if (former === regex) return subscribedRegularExpressions
  const regexes: Counts = new Map(subscribedRegularExpressions)
  if (former !== undefined) count(regexes, former, -1)
  if (regex !== undefined) count(regexes, regex, 1)
  return regexes
}

/**
 * Returns the group's subscription type after a member update or join (Kafka's
 * `ModernGroup.subscriptionType`).
 */
export function subscriptionTypeAfter(
  group: SubscribingGroup,
  { memberId, instanceId }: SubscribingMember,
  { regexes, topics }: GroupSubscription,
): SubscriptionType {
  const isNew = group.member(memberId) === undefined && group.staticMember(instanceId) === undefined
  const memberCount = group.size + (isNew ? 1 : 0)
  const [firstRegexCount] = regexes.values()
  const counts = [...topics.values()]
  const same =
    firstRegexCount === undefined
      ? counts.every(({ byName }) => byName === memberCount)
      : firstRegexCount === memberCount &&
        counts.every(({ byName, byRegex }) => byRegex === 1 && byName === 0)
  return same ? 'homogeneous' : 'heterogeneous'
}

/** Returns the regular expressions that only these members use. */
export function orphanedRegexes(
  group: SubscribingGroup,
  members: readonly SubscribingMember[],
): string[] {
  const leaving: Counts = new Map()
  for (const member of members) {
    const regex = regexOf(member)
    if (regex !== undefined) count(leaving, regex, 1)
  }
  return [...leaving]
    .filter(
      ([regex, leavingCount]) => group.subscribedRegularExpressions.get(regex) === leavingCount,
    )
    .map(([regex]) => regex)
}

/** Returns the group's subscribed topics without these members. */
export function topicsWithout(
  group: SubscribingGroup,
  members: readonly SubscribingMember[],
  regexes: readonly string[],
): SubscriptionCounts {
  const topics = new Map(group.subscribedTopicNames)
  for (const member of members) countTopics(topics, 'byName', member.subscribedTopicNames, -1)
  for (const regex of regexes) {
    const resolved = group.resolvedRegularExpressions.get(regex)
    if (resolved !== undefined) countTopics(topics, 'byRegex', resolved.topics, -1)
  }
  return topics
}

/** Returns the ids of the existing topics that a member subscribes to, by name or by regex. */
export function subscribedTopicIds(
  member: SubscribingMember,
  resolved: ReadonlyMap<string, ResolvedRegularExpression>,
  metadata: GroupMetadata,
): ReadonlySet<string> {
  const regex = regexOf(member)
  const byName = inSetOrder(member.subscribedTopicNames)
  const matched = regex === undefined ? undefined : resolved.get(regex)?.topics
  const ids = new Set<string>()
  const add = (name: string): void => {
    const topic = metadata.topic(name)
    if (topic !== undefined) ids.add(topic.id)
  }
  if (matched === undefined) byName.forEach(add)
  else {
    const byRegex = inSetOrder(matched)
    const names = byName.length > byRegex.length ? [byName, byRegex] : [byRegex, byName]
    new Set(names.flat()).forEach(add)
  }
  return ids
}

/** Orders the names like Kafka's sets, because assignors break ties by that order. */
function inSetOrder(names: Iterable<string>): string[] {
  const all = [...names]
  return inHashOrder(all, javaHashCode, bucketsOfCopiedSet(all.length))
}
