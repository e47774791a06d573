import type { FieldTexts } from '../types.ts'

/** Fields of streams groups, which Kafka Streams applications use. */
export const streams: FieldTexts = {
  'topology.epoch': 'The topology epoch, which versions the topology of the application.',
  topology:
    'The topology of the application: its subtopologies and the topics they read and write.',
  subtopologies: 'The independent parts of the topology. Each runs as one task per partition.',
  subtopologyId: 'The id of the subtopology.',
  sourceTopics: 'The names of the topics that the subtopology reads.',
  repartitionSinkTopics: 'The names of the repartition topics that the subtopology writes to.',
  stateChangelogTopics:
    'The changelog topics, from which the state stores of the subtopology can be restored.',
  repartitionSourceTopics:
    'The repartition topics that the subtopology reads. Another subtopology writes them to group records by key.',
  'stateChangelogTopics.name': 'The topic name.',
  'repartitionSourceTopics.name': 'The topic name.',
  'stateChangelogTopics.partitions':
    'The required partition count. Always 0 here, because it is derived from the source topics.',
  'repartitionSourceTopics.partitions':
    'The required partition count, or 0 if it is derived from the other topics.',
  'stateChangelogTopics.replicationFactor': 'The replication factor, or 0 for the broker default.',
  'repartitionSourceTopics.replicationFactor':
    'The replication factor, or 0 for the broker default.',
  topicConfigs: 'The topic configs.',
  'topicConfigs.key': 'The config name.',
  'topicConfigs.value': 'The config value as a string.',
  activeTasks: 'The active tasks, by subtopology and partition.',
  standbyTasks: 'The standby tasks, whose state the member replicates for fast failover.',
  warmupTasks: 'The warm-up tasks, whose state the member restores before taking them over.',
  'activeTasks.partitions': 'The partition indexes, one for each task.',
  'standbyTasks.partitions': 'The partition indexes, one for each task.',
  'warmupTasks.partitions': 'The partition indexes, one for each task.',
  processId: "The id of the member's process. A process has one member per stream thread.",
  userEndpoint: 'The endpoint for interactive queries (`application.server`). Null if not set.',
  clientTags: 'Tags of the process, such as its zone, which are used to distribute standby tasks.',
  'clientTags.key': 'The tag name.',
  'clientTags.value': 'The tag value.',
  taskOffsets: 'The restored changelog offsets of each task.',
  taskEndOffsets: 'The changelog end offsets of each task.',
  'taskOffsets.offset': "The sum of the member's offsets in the changelog topics of the task.",
  'taskEndOffsets.offset': 'The sum of the end offsets of the changelog topics of the task.',
}
