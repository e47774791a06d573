import { ACL_RESOURCE_NAME, ACL_RESOURCE_TYPE, CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose: 'Deletes the ACLs that match the filters, and returns them.',
  versions: {
    0: 'Initial version (KIP-140).',
    1: `Adds prefixed resource patterns (KIP-290). ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
    3: 'Adds the user resource type, which controls the creation of delegation tokens for other users (KIP-373).',
  },
  errors: ['SECURITY_DISABLED', 'CLUSTER_AUTHORIZATION_FAILED', 'NOT_CONTROLLER'],
  request: {
    filters: 'The filters. An ACL that matches any of them is deleted.',
  },
  response: {
    filterResults: 'One result for each filter, in request order.',
    matchingAcls: 'The ACLs that matched the filter.',
    resourceType: ACL_RESOURCE_TYPE,
    resourceName: ACL_RESOURCE_NAME,
  },
}
