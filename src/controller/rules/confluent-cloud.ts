import type { RuleSet } from './topic-rules.ts'

/**
 * The topic limits of Confluent Cloud, collected on 2027-01-01. They were not tested against the service.
 *
 * Source: https://docs.confluent.io/cloud/current/topics/manage.html, partly as other projects quote its
 * revision of 2026-09-25, and the reports named below. Where cluster types differ, the widest limit applies.
 */
export const confluentCloud: RuleSet = {
  // faust-streaming/faust#449
  replicationFactors: [3],
  configs: new Map([
    ['delete.retention.ms', { max: 60_566_400_000 }],
    ['max.compaction.lag.ms', { min: 21_600_000 }],
    ['max.message.bytes', { max: 20_971_520 }],
    ['min.insync.replicas', { min: 1, max: 2 }],
    // thingsboard/thingsboard#8861
    ['segment.bytes', { min: 52_428_800, max: 1_073_741_824 }],
    ['segment.ms', { min: 600_000 }],
  ]),
  // michelin/ns4kafka#621
  forbidsAddingCompaction: true,
  ignoredConfigs: [
    // These are not editable, but a request that sets one succeeds:
    // confluentinc/terraform-provider-confluent#98 and #121, michelin/ns4kafka#377.
    'compression.type',
    'file.delete.delay.ms',
    'flush.messages',
    'flush.ms',
    'index.interval.bytes',
    'message.downconversion.enable',
    'message.format.version',
    'min.cleanable.dirty.ratio',
    'preallocate',
    'segment.index.bytes',
    'segment.jitter.ms',
    'unclean.leader.election.enable',
    // Confluent's Terraform provider lists these as editable. Apache Kafka 4 does not have them.
    'confluent.schema.validation.context.name',
    'confluent.topic.type',
    'message.timestamp.difference.max.ms',
  ],
}
