import type { RuleChapter } from '../types.ts'

export const topics: RuleChapter = {
  title: 'Topics and configs',
  rules: [
    {
      title: 'All topics or no topics',
      apis: ['Metadata', 'DescribeTopicPartitions'],
      text: [
        'In Metadata v0, an empty `topics` array selects all topics. Since version 1, null selects all topics, and an empty array returns only the brokers.',
        'A lookup by topic id needs version 12. Versions 10 and 11 have the field, but return INVALID_REQUEST. An unknown name gets UNKNOWN_TOPIC_OR_PARTITION, and an unknown id gets UNKNOWN_TOPIC_ID.',
        'DescribeTopicPartitions returns pages. Send `nextCursor` as the next `cursor` until it is null. A topic can span several pages.',
      ],
    },
    {
      title: 'Automatic topic creation',
      apis: ['Metadata', 'Produce'],
      text: [
        'Metadata creates a missing topic if the broker has `auto.create.topics.enable=true` and the request has `allowAutoTopicCreation`. Before version 4, every request allows it. Produce never creates a topic.',
        'The creation is asynchronous. The first response has UNKNOWN_TOPIC_OR_PARTITION and no partitions, so the client must retry.',
      ],
    },
    {
      title: 'Creating topics and partitions',
      apis: ['CreateTopics', 'CreatePartitions', 'DeleteTopics'],
      text: [
        'Each topic of a request succeeds or fails separately.',
        [
          'A name has 1 to 249 ASCII letters, digits, periods, underscores and hyphens, and is not `.` or `..`. It must differ from existing names in more than a period for an underscore. Otherwise the error is INVALID_TOPIC_EXCEPTION.',
          '-1 in `numPartitions` or `replicationFactor` selects the default of the broker. With `assignments`, both must be -1, or the error is INVALID_REQUEST.',
          '`count` in CreatePartitions is the new total. The same or a lower number gets INVALID_PARTITIONS.',
          'A `timeoutMs` of 0 gets REQUEST_TIMED_OUT.',
        ],
      ],
    },
    {
      title: 'Reading and changing configs',
      apis: ['DescribeConfigs', 'AlterConfigs', 'IncrementalAlterConfigs'],
      text: [
        'DescribeConfigs returns all configs if `configurationKeys` is null or empty. Send a request for the configs of a broker to that broker: any other returns INVALID_REQUEST.',
        'AlterConfigs replaces all overrides of a resource, so omitted configs return to their defaults. IncrementalAlterConfigs changes only the named ones. To remove an override, use the operation `DELETE`, because a null value gets INVALID_REQUEST. `APPEND` and `SUBTRACT` get INVALID_CONFIG unless the config is a list.',
      ],
    },
  ],
}
