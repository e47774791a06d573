import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'group coordinator → share coordinator',
  purpose:
    'Reads the start offsets of a share group, without per-record state. It backs DescribeShareGroupOffsets.',
  versions: {
    0: 'Initial version (KIP-932).',
    1: 'Adds the number of records whose delivery is complete, which is used to compute lag (KIP-1226).',
  },
  errors: [
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: {},
}
