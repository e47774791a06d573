import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../../protocol/schema/alter-client-quotas.ts'
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../../protocol/schema/alter-user-scram-credentials.ts'
import { CreateAclsRequest, CreateAclsResponse } from '../../../protocol/schema/create-acls.ts'
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from '../../../protocol/schema/create-delegation-token.ts'
import { DeleteAclsRequest, DeleteAclsResponse } from '../../../protocol/schema/delete-acls.ts'
import {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from '../../../protocol/schema/describe-acls.ts'
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../../protocol/schema/describe-client-quotas.ts'
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from '../../../protocol/schema/describe-delegation-token.ts'
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from '../../../protocol/schema/describe-user-scram-credentials.ts'
import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from '../../../protocol/schema/expire-delegation-token.ts'
import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '../../../protocol/schema/renew-delegation-token.ts'
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '../../../protocol/schema/sasl-authenticate.ts'
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '../../../protocol/schema/sasl-handshake.ts'
import { type Examples, example } from './example.ts'
import { HOUR, NOON } from './scenario.ts'

const mayRead = { principal: 'User:ann', host: '*', operation: 3, permissionType: 3 }
const orders = { resourceType: 2, resourceName: 'orders' }
const filter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'orders',
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}
const ann = { principalType: 'User', principalName: 'ann' }
/** A placeholder for 64 random bytes, not a real secret. */
const hmac = Buffer.from('an example, not a token')
const token = {
  ...ann,
  tokenRequesterPrincipalType: 'User',
  tokenRequesterPrincipalName: 'ann',
  tokenId: 'mWnZ5kq0S3yTgqkA2vXb9Q',
  hmac,
}
const quotaOfAnn = [{ entityType: 'user', entityName: 'ann' }]

export const securityExamples: Examples = {
  SaslHandshake: example(
    'billing-1',
    SaslHandshakeRequest,
    { mechanism: 'PLAIN' },
    SaslHandshakeResponse,
    { errorCode: 0, mechanisms: ['PLAIN', 'SCRAM-SHA-256'] },
  ),
  SaslAuthenticate: example(
    'billing-1',
    SaslAuthenticateRequest,
    { authBytes: Buffer.from('\0ann\0the password') },
    SaslAuthenticateResponse,
    { errorCode: 0, errorMessage: null, authBytes: Buffer.alloc(0), sessionLifetimeMs: HOUR },
  ),
  DescribeAcls: example('admin-1', DescribeAclsRequest, filter, DescribeAclsResponse, {
    errorCode: 0,
    errorMessage: null,
    resources: [{ ...orders, acls: [mayRead] }],
  }),
  CreateAcls: example(
    'admin-1',
    CreateAclsRequest,
    { creations: [{ ...orders, ...mayRead }] },
    CreateAclsResponse,
    { results: [{ errorCode: 0, errorMessage: null }] },
  ),
  DeleteAcls: example('admin-1', DeleteAclsRequest, { filters: [filter] }, DeleteAclsResponse, {
    filterResults: [
      {
        errorCode: 0,
        errorMessage: null,
        matchingAcls: [{ errorCode: 0, errorMessage: null, ...orders, ...mayRead }],
      },
    ],
  }),
  CreateDelegationToken: example(
    'billing-1',
    CreateDelegationTokenRequest,
    {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [{ principalType: 'User', principalName: 'bob' }],
      maxLifetimeMs: -1,
    },
    CreateDelegationTokenResponse,
    {
      errorCode: 0,
      ...token,
      issueTimestampMs: NOON,
      expiryTimestampMs: NOON + 24 * HOUR,
      maxTimestampMs: NOON + 168 * HOUR,
    },
  ),
  RenewDelegationToken: example(
    'billing-1',
    RenewDelegationTokenRequest,
    { hmac, renewPeriodMs: -1 },
    RenewDelegationTokenResponse,
    { errorCode: 0, expiryTimestampMs: NOON + 24 * HOUR },
  ),
  ExpireDelegationToken: example(
    'billing-1',
    ExpireDelegationTokenRequest,
    { hmac, expiryTimePeriodMs: -1 },
    ExpireDelegationTokenResponse,
    { errorCode: 0, expiryTimestampMs: NOON },
  ),
  DescribeDelegationToken: example(
    'billing-1',
    DescribeDelegationTokenRequest,
    { owners: [ann] },
    DescribeDelegationTokenResponse,
    {
      errorCode: 0,
      tokens: [
        {
          ...token,
          issueTimestamp: NOON,
          expiryTimestamp: NOON + 24 * HOUR,
          maxTimestamp: NOON + 168 * HOUR,
          renewers: [],
        },
      ],
    },
  ),
  DescribeClientQuotas: example(
    'admin-1',
    DescribeClientQuotasRequest,
    { components: [{ entityType: 'user', matchType: 0, match: 'ann' }], strict: false },
    DescribeClientQuotasResponse,
    {
      errorCode: 0,
      errorMessage: null,
      entries: [{ entity: quotaOfAnn, values: [{ key: 'producer_byte_rate', value: 1_048_576 }] }],
    },
  ),
  AlterClientQuotas: example(
    'admin-1',
    AlterClientQuotasRequest,
    {
      entries: [
        {
          entity: quotaOfAnn,
          ops: [{ key: 'producer_byte_rate', value: 1_048_576, remove: false }],
        },
      ],
      validateOnly: false,
    },
    AlterClientQuotasResponse,
    { entries: [{ errorCode: 0, errorMessage: null, entity: quotaOfAnn }] },
  ),
  DescribeUserScramCredentials: example(
    'admin-1',
    DescribeUserScramCredentialsRequest,
    { users: [{ name: 'ann' }] },
    DescribeUserScramCredentialsResponse,
    {
      errorCode: 0,
      errorMessage: null,
      results: [
        {
          user: 'ann',
          errorCode: 0,
          errorMessage: null,
          credentialInfos: [{ mechanism: 1, iterations: 4096 }],
        },
      ],
    },
  ),
  AlterUserScramCredentials: example(
    'admin-1',
    AlterUserScramCredentialsRequest,
    { deletions: [{ name: 'ann', mechanism: 1 }], upsertions: [] },
    AlterUserScramCredentialsResponse,
    { results: [{ user: 'ann', errorCode: 0, errorMessage: null }] },
  ),
}
