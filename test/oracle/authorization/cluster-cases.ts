import type { AuthorizationCase } from './case.ts'

const RESOURCES = [
  { resourceType: 2, resourceName: 'mine' },
  { resourceType: 2, resourceName: 'other' },
  { resourceType: 2, resourceName: 'mine-absent' },
  { resourceType: 2, resourceName: 'other-absent' },
  { resourceType: 4, resourceName: '' },
  { resourceType: 8, resourceName: '1' },
  { resourceType: 16, resourceName: 'metrics' },
  { resourceType: 32, resourceName: 'mine' },
  { resourceType: 32, resourceName: 'other' },
]
const NO_CONFIGS = RESOURCES.map((resource) => ({ ...resource, configs: [] }))

const configCases: readonly AuthorizationCase[] = [
  {
    label: 'every type',
    api: 'DescribeConfigs',
    version: 4,
    unordered: true,
    body: { resources: RESOURCES.map((each) => ({ ...each, configurationKeys: ['none'] })) },
  },
  {
    label: 'every type',
    api: 'AlterConfigs',
    version: 2,
    unordered: true,
    body: { resources: NO_CONFIGS, validateOnly: true },
  },
  {
    label: 'every type',
    api: 'IncrementalAlterConfigs',
    version: 1,
    unordered: true,
    body: { resources: NO_CONFIGS, validateOnly: true },
  },
  {
    label: 'every type',
    api: 'ListConfigResources',
    version: 1,
    unordered: true,
    body: { resourceTypes: [] },
  },
]

const VOTER = { clusterId: null, voterId: 99, voterDirectoryId: 'c2Ftc2EtZGlyZWN0b3J5MQ' }

export const clusterCases: readonly AuthorizationCase[] = [
  ...configCases,
  {
    label: 'authorized operations',
    api: 'DescribeCluster',
    version: 2,
    body: { includeClusterAuthorizedOperations: true, includeFencedBrokers: false },
  },
  {
    label: 'another topic',
    api: 'DescribeQuorum',
    version: 2,
    body: { topics: [{ topicName: 'mine', partitions: [{ partitionIndex: 0 }] }] },
  },
  {
    label: 'an unknown node',
    api: 'AddRaftVoter',
    version: 1,
    body: {
      ...VOTER,
      timeoutMs: 1000,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 9 }],
    },
  },
  { label: 'an unknown node', api: 'RemoveRaftVoter', version: 0, body: VOTER },
  { label: 'an unknown node', api: 'UnregisterBroker', version: 0, body: { brokerId: 99 } },
  { label: 'an unknown node', api: 'UnregisterController', version: 0, body: { controllerId: 99 } },
  {
    label: 'none',
    api: 'UpdateFeatures',
    version: 2,
    body: { timeoutMs: 10_000, featureUpdates: [], validateOnly: true },
  },
]
