/** Profiles are sets of defaults that the user's configuration overrides. */
export const PROFILE_NAMES = ['test', 'kafka', 'strict', 'fast', 'ci'] as const
export type ProfileName = (typeof PROFILE_NAMES)[number]

/** The profile of every start, except with a properties file and in the container image. */
export const DEFAULT_PROFILE: ProfileName = 'fast'

/** Records and committed offsets expire only if the user configures that. */
const NO_EXPIRATION: Readonly<Record<string, string>> = {
  // This name has the lowest precedence, so that any explicit retention wins.
  'log.retention.hours': '-1',
  // This setting has no value for "unlimited". Its maximum is about 4,000 years.
  'offsets.retention.minutes': '2147483647',
}

/** Overrides of Apache Kafka's single-node configuration. docs/reference/testing/profiles.md lists each with its reason. */
const WITHOUT_DELAYS: Readonly<Record<string, string>> = {
  // The first member of a group does not wait 3 s for others.
  'group.initial.rebalance.delay.ms': '0',
  // Consecutive joins and leaves do not wait for the assignment interval (KIP-1263), which would never
  // elapse on a virtual clock.
  'group.consumer.assignment.interval.ms': '0',
  'group.share.assignment.interval.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  // Members of these groups receive their assignment with the second heartbeat at the earliest.
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.heartbeat.interval.ms': '500',
  // Delete a topic's files immediately instead of after a minute.
  'log.segment.delete.delay.ms': '0',
  // One process does not need 50 partitions to spread its load.
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

/** Shortcuts that Kafka does not take, for clients with default settings. */
const SHORTCUTS: Readonly<Record<string, string>> = {
  'samsa.fetch.idle.wait.ms': '25',
  // A follower starts to replicate a new partition only after its current fetch has returned.
  'replica.fetch.wait.max.ms': '200',
  'samsa.group.disconnected.member.timeout.ms': '200',
  'samsa.group.join.heartbeat.interval.ms': '50',
  'group.consumer.heartbeat.interval.ms': '400',
  'group.consumer.min.heartbeat.interval.ms': '400',
  'group.share.heartbeat.interval.ms': '400',
  'group.share.min.heartbeat.interval.ms': '400',
  'group.streams.heartbeat.interval.ms': '400',
  'group.streams.min.heartbeat.interval.ms': '400',
}

const TEST = { ...NO_EXPIRATION, ...WITHOUT_DELAYS }

const PROFILES: Readonly<Record<ProfileName, Readonly<Record<string, string>>>> = {
  kafka: {},
  test: TEST,
  // It differs from `test` by its interceptors (`StrictProfile`).
  strict: TEST,
  fast: { ...TEST, ...SHORTCUTS },
  ci: { ...TEST, ...SHORTCUTS },
}

/** Tests whether a profile shows Kafka's transient errors. */
export const isStrict = (profile: ProfileName | undefined): boolean =>
  profile === 'strict' || profile === 'ci'

export function profileProperties(profile: ProfileName): ReadonlyMap<string, string> {
  const properties = PROFILES[profile]
  if (properties === undefined) {
    throw new TypeError(
      `profile must be one of ${Object.keys(PROFILES).join(', ')}, got ${profile}`,
    )
  }
  return new Map(Object.entries(properties))
}

/** Returns the profile that `SAMSA_PROFILE` selects. @throws TypeError for an unknown one */
export function profileIn({
  SAMSA_PROFILE: text,
}: Readonly<Record<string, string | undefined>>): ProfileName | undefined {
  if (!text) return undefined
  const profile = PROFILE_NAMES.find((name) => name === text.toLowerCase())
  if (profile !== undefined) return profile
  throw new TypeError(`SAMSA_PROFILE=${text}: expected one of ${PROFILE_NAMES.join(', ')}`)
}
