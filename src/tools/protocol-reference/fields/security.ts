import type { FieldTexts } from '../types.ts'

/** Fields of ACLs, delegation tokens, quotas and configs. */
export const security: FieldTexts = {
  operation:
    'The ACL operation: 2 ALL, 3 READ, 4 WRITE, 5 CREATE, 6 DELETE, 7 ALTER, 8 DESCRIBE, 9 CLUSTER_ACTION, 10 DESCRIBE_CONFIGS, 11 ALTER_CONFIGS, 12 IDEMPOTENT_WRITE, 13 CREATE_TOKENS, 14 DESCRIBE_TOKENS, 15 TWO_PHASE_COMMIT. In a filter, 1 matches any operation.',
  permissionType: '3: ALLOW, 2: DENY. In a filter, 1 matches both.',
  principal: 'The principal, such as `User:alice`. `User:*` matches all users.',
  'acls.host': 'The client address. `*` matches any host.',
  'creations.host': 'The client address. `*` matches any host.',
  'matchingAcls.host': 'The client address. `*` matches any host.',
  patternType:
    '3 (LITERAL): matches the exact name, or every name with `*`. 4 (PREFIXED): matches names with this prefix.',
  resourcePatternType:
    '3 (LITERAL): matches the exact name, or every name with `*`. 4 (PREFIXED): matches names with this prefix.',
  resourceTypeFilter:
    'The resource type to match. 1: any, 2: topic, 3: group, 4: cluster, 5: transactional id, 6: delegation token, 7: user.',
  resourceNameFilter: 'The resource name to match. Null matches any name.',
  patternTypeFilter:
    '3 (LITERAL) and 4 (PREFIXED) match ACLs with that pattern type, and 1 (ANY) matches both. 2 (MATCH) matches every ACL that applies to the named resource.',
  principalFilter: 'The principal to match, such as `User:alice`. Null matches any principal.',
  hostFilter: 'The host to match. Null matches any host.',
  resourceName:
    'The resource name: a topic name, group id, broker id or client metrics subscription. Empty for the cluster-wide broker defaults.',
  resourceType:
    'The resource type. 2: topic, 4: broker, 8: broker logger, 16: client metrics, 32: group.',
  'configs.name': 'The config name, such as `retention.ms`.',
  'configs.value': 'The config value as a string.',
  'configs.readOnly': 'Whether the config is read-only, that is, cannot be changed dynamically.',
  'configs.isSensitive':
    'Whether the config is sensitive. Responses always contain null for a sensitive value.',
  'configs.configSource':
    'The source of the value. 1: topic config, 2: dynamic broker config, 3: dynamic cluster-wide default, 4: static broker config, 5: built-in default, 6: broker logger config, 7: client metrics config, 8: group config.',
  principalType: 'The principal type, `User`.',
  principalName: 'The principal name.',
  tokenRequesterPrincipalType: 'The principal type of the token requester, `User`.',
  tokenRequesterPrincipalName:
    'The principal name of the token requester, which differs from the owner if the token was created for another user.',
  renewers: 'The principals that can renew the token, in addition to its owner.',
  hmac: 'The HMAC of the token, which serves as the password for authentication.',
  tokenId: 'The token id, which serves as the user name for authentication.',
  expiryTimestampMs:
    'The time the token expires unless it is renewed, in milliseconds since the Unix epoch.',
  entityType: 'The entity type: `user`, `client-id` or `ip`.',
  entityName:
    'The user name, client id or IP address. Null for the default entity, which applies where no specific quota exists.',
  entity:
    "The entity that the quota applies to. A user combined with a client id means that user's clients with that id.",
  mechanism: 'The SCRAM mechanism. 1: SCRAM-SHA-256, 2: SCRAM-SHA-512.',
  iterations: 'The number of hash iterations. A higher count slows down brute-force attacks.',
}
