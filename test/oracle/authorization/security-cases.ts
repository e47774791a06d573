import type { AuthorizationCase } from './case.ts'

const ACL = { host: '*', operation: 3, permissionType: 3 }
const principalType = 'User'
/** The HMAC of an unknown token. */
const hmac = Buffer.alloc(64, 1)

/** Requests for ACLs and quotas. */
const accessCases: readonly AuthorizationCase[] = [
  {
    label: 'an ACL',
    api: 'DescribeAcls',
    version: 3,
    body: {
      resourceTypeFilter: 2,
      resourceNameFilter: 'nothing',
      patternTypeFilter: 3,
      principalFilter: null,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    },
  },
  {
    label: 'an empty resource name',
    api: 'CreateAcls',
    version: 3,
    body: {
      creations: [
        { ...ACL, resourceType: 2, resourceName: '', resourcePatternType: 3, principal: 'User:a' },
      ],
    },
  },
  {
    label: 'no matching ACL',
    api: 'DeleteAcls',
    version: 3,
    body: {
      filters: [
        {
          resourceTypeFilter: 2,
          resourceNameFilter: 'nothing',
          patternTypeFilter: 3,
          principalFilter: null,
          hostFilter: null,
          operation: 1,
          permissionType: 1,
        },
      ],
    },
  },
  {
    label: 'all entities',
    api: 'DescribeClientQuotas',
    version: 1,
    body: { components: [], strict: false },
  },
  {
    label: 'validate only',
    api: 'AlterClientQuotas',
    version: 1,
    body: {
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'mine' }],
          ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }],
        },
      ],
      validateOnly: true,
    },
  },
]

/** Requests for SCRAM credentials and delegation tokens. */
const credentialCases: readonly AuthorizationCase[] = [
  {
    label: 'an unknown credential',
    api: 'DescribeUserScramCredentials',
    version: 0,
    body: { users: [{ name: 'mine' }] },
  },
  {
    label: 'an unknown credential',
    api: 'AlterUserScramCredentials',
    version: 0,
    body: { deletions: [{ name: 'mine', mechanism: 1 }], upsertions: [] },
  },
  {
    label: 'all tokens',
    api: 'DescribeDelegationToken',
    version: 3,
    body: { owners: null },
  },
  {
    label: 'for another owner',
    api: 'CreateDelegationToken',
    version: 3,
    body: {
      ownerPrincipalType: principalType,
      ownerPrincipalName: 'mine-too',
      renewers: [],
      maxLifetimeMs: -1,
    },
  },
  {
    label: 'an unknown credential',
    api: 'RenewDelegationToken',
    version: 2,
    body: { hmac, renewPeriodMs: -1 },
  },
  {
    label: 'an unknown credential',
    api: 'ExpireDelegationToken',
    version: 2,
    body: { hmac, expiryTimePeriodMs: -1 },
  },
]

export const securityCases = [...accessCases, ...credentialCases]
