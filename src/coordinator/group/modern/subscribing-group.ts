import { type MemberAssignment, NO_TARGET } from './assignor.ts'
import { type Counts, count, countTopics, type SubscriptionCounts } from './collections.ts'
import { ModernGroup } from './modern-group.ts'
import { type ModernMember, regexOf, type SubscribingMember } from './modern-member.ts'

/** The topics that a regular expression matched (Kafka's `ResolvedRegularExpression`). */
export interface ResolvedRegularExpression {
  readonly topics: ReadonlySet<string>
  /** The metadata log offset at which it was resolved. */
  readonly version: number
  /** In ms since the Unix epoch. */
  readonly timestampMs: number
}

/** A group in which each member has its own subscription: a consumer group or a share group. */
export abstract class SubscribingGroup<
  Member extends SubscribingMember = SubscribingMember,
> extends ModernGroup<Member, MemberAssignment> {
  readonly resolvedRegularExpressions = new Map<string, ResolvedRegularExpression>()
  readonly subscribedTopicNames: SubscriptionCounts = new Map()
  /** Number of members that subscribe with each regular expression. */
  readonly subscribedRegularExpressions: Counts = new Map()

  /** Returns the member's target. A static member inherits its previous incarnation's. */
  targetOf({ memberId, instanceId }: ModernMember): MemberAssignment {
    const holder = instanceId === null ? memberId : this.staticMembers.get(instanceId)
    return (holder === undefined ? undefined : this.targetAssignment.get(holder)) ?? NO_TARGET
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopicNames.has(topic)
  }

  isSubscribedToAny(topics: ReadonlySet<string>): boolean {
    const { subscribedTopicNames } = this
    if (topics.size > subscribedTopicNames.size) {
      for (const topic of subscribedTopicNames.keys()) if (topics.has(topic)) return true
    } else {
      for (const topic of topics) if (subscribedTopicNames.has(topic)) return true
    }
    return false
  }

  /** @param resolved undefined if no member uses the expression any more */
  resolve(regex: string, resolved: ResolvedRegularExpression | undefined): void {
    const before = this.resolvedRegularExpressions.get(regex)
    if (before !== undefined) countTopics(this.subscribedTopicNames, 'byRegex', before.topics, -1)
    this.resolvedRegularExpressions.delete(regex)
    if (resolved === undefined) return
    this.resolvedRegularExpressions.set(regex, resolved)
    countTopics(this.subscribedTopicNames, 'byRegex', resolved.topics, 1)
  }

  protected override count(member: Member, by: 1 | -1): void {
    countTopics(this.subscribedTopicNames, 'byName', member.subscribedTopicNames, by)
    const regex = regexOf(member)
    if (regex !== undefined) count(this.subscribedRegularExpressions, regex, by)
  }
}
