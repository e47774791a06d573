import type { ErrorTexts } from '../types.ts'

/** Errors that are not specific to one kind of request. */
export const requests = {
  UNKNOWN_SERVER_ERROR: {
    meaning: 'The broker encountered an unexpected error.',
    cause:
      'A failed read from tiered storage, a bug in the broker, or a request that it did not expect. See the broker log for details.',
    reaction:
      'A consumer fetches again. For other requests, the client reports the error, and retrying rarely helps.',
  },
  NONE: {
    meaning: 'No error.',
    cause: '',
    reaction: 'The client continues normally.',
  },
  REQUEST_TIMED_OUT: {
    meaning: 'The request timed out.',
    cause:
      'Replicas are slow or down while a producer waits for them, or the controller is overloaded.',
    reaction: 'The client retries. The operation may have succeeded anyway.',
  },
  NETWORK_EXCEPTION: {
    meaning: 'The connection closed before a response arrived.',
    cause: 'Clients generate this error locally. It never appears on the wire.',
    reaction: 'The client reconnects and retries.',
  },
  UNSUPPORTED_VERSION: {
    meaning: 'The node does not support this request version.',
    cause: 'The client is much newer or older than the cluster, or a feature is not enabled.',
    reaction:
      'The client uses a version from the ApiVersions response, or reports the error if there is no common version.',
  },
  INVALID_REQUEST: {
    meaning: 'The request is malformed or inconsistent.',
    cause: 'Mutually exclusive fields are set, a field is missing, or an entry is duplicated.',
    reaction: 'The client reports the error, which usually indicates a bug in the client.',
  },
  INVALID_CONFIG: {
    meaning: 'A config name or value is invalid.',
    cause: 'The config does not exist, or the value is not allowed.',
    reaction: 'The client reports the error. The error message identifies the config.',
  },
  POLICY_VIOLATION: {
    meaning: 'The request violates a cluster policy.',
    cause: 'An administrator configured a policy, or the topic does not allow record deletion.',
    reaction: 'The client reports the error.',
  },
  OPERATION_NOT_ATTEMPTED: {
    meaning: 'The broker did not attempt this part of the request.',
    cause: 'Another part of an all-or-nothing request failed.',
    reaction: 'The client resolves the errors of the other parts and resends the whole request.',
  },
  THROTTLING_QUOTA_EXCEEDED: {
    meaning: 'The client exceeded a rate quota.',
    cause:
      'The client exceeded the quota for creating and deleting partitions, or pushed telemetry too often.',
    reaction: 'The client waits for `throttleTimeMs` and retries.',
  },
  RESOURCE_NOT_FOUND: {
    meaning: 'The resource does not exist.',
    cause: 'For example, the user has no SCRAM credential to describe or delete.',
    reaction: 'The client reports the error.',
  },
  DUPLICATE_RESOURCE: {
    meaning: 'The request specifies the same resource twice.',
    cause: 'For example, two entries refer to the same user.',
    reaction: 'The client reports the error.',
  },
  INVALID_REGULAR_EXPRESSION: {
    meaning: 'The regular expression is invalid.',
    cause: 'Brokers use RE2, which lacks some Java features, such as lookahead.',
    reaction: 'The client reports the error.',
  },
  REBOOTSTRAP_REQUIRED: {
    meaning: "The client's metadata is stale, and the client must bootstrap again.",
    cause:
      'The client reached a broker with another cluster id or node id than it expected, or a proxy redirects it.',
    reaction: 'The client discards its known brokers and reconnects to `bootstrap.servers`.',
  },
  UNKNOWN_SUBSCRIPTION_ID: {
    meaning: 'The telemetry subscription is outdated.',
    cause: 'An administrator changed the subscribed metrics.',
    reaction: 'The client sends GetTelemetrySubscriptions again.',
  },
  TELEMETRY_TOO_LARGE: {
    meaning: 'The pushed metrics are too large.',
    cause: 'They exceed `telemetryMaxBytes`.',
    reaction: 'The client sends fewer metrics.',
  },
  MISMATCHED_ENDPOINT_TYPE: {
    meaning: 'The request was sent to the wrong type of node.',
    cause: 'An admin client expected a controller and connected to a broker, or the reverse.',
    reaction:
      'The client reports the error. Use `--bootstrap-server` for brokers and `--bootstrap-controller` for controllers.',
  },
  UNSUPPORTED_ENDPOINT_TYPE: {
    meaning: 'The node does not support this endpoint type.',
    cause: 'The client is newer than the node.',
    reaction: 'The client reports the error.',
  },
  KAFKA_STORAGE_ERROR: {
    meaning: "The broker cannot read or write the partition's files.",
    cause: 'A disk has failed or is full.',
    reaction:
      'The client refreshes its metadata and retries, because leadership moves to another broker.',
  },
} satisfies ErrorTexts
