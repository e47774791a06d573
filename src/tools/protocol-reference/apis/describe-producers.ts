import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → partition leader',
  purpose:
    'Returns the producer state of partitions, including open transactions. Use it to find hanging transactions.',
  versions: {
    0: 'Initial version (KIP-664).',
  },
  errors: [
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'TOPIC_AUTHORIZATION_FAILED',
    'INVALID_TOPIC_EXCEPTION',
  ],
  request: {},
  response: {
    activeProducers: 'The producers that have recently written to the partition.',
    lastSequence: "The sequence number of the producer's last record, or -1 if there is none.",
    lastTimestamp:
      "The timestamp of the producer's last batch in milliseconds since the Unix epoch, or -1 if there is none.",
    coordinatorEpoch:
      "The coordinator epoch of the producer's last transaction marker, or -1 if there is none.",
    currentTxnStartOffset:
      "The first offset of the producer's open transaction, or -1 if there is none.",
  },
}
