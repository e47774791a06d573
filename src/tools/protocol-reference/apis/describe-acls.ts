import { ACL_RESOURCE_NAME, ACL_RESOURCE_TYPE, CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker or controller',
  purpose:
    'Lists the ACLs that match a filter. Each ACL allows or denies a principal an operation on a resource.',
  versions: {
    0: 'Initial version (KIP-140).',
    1: `Adds prefixed resource patterns (KIP-290). ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
    3: 'Adds the user resource type, which controls the creation of delegation tokens for other users (KIP-373).',
  },
  errors: ['SECURITY_DISABLED', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {},
  response: {
    resources: 'The matching ACLs, by resource.',
    resourceType: ACL_RESOURCE_TYPE,
    resourceName: ACL_RESOURCE_NAME,
    acls: 'The ACLs of the resource.',
  },
}
