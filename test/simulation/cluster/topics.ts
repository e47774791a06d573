export const LONG_LIVED_TOPIC = 'profiles'
export const RECREATED_TOPIC = 'sessions'
/** The topics that are reconfigured and compacted. Each has one partition. */
export const TOPICS = [LONG_LIVED_TOPIC, RECREATED_TOPIC]
/** The only topic that may lose committed records. It has no `PartitionHistory`. */
export const UNCLEAN_TOPIC = 'metrics'
export const SHARED_TOPIC = 'jobs'
export const DEAD_LETTER_TOPIC = 'dlq.jobs'
