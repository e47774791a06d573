import type { ErrorTexts } from '../types.ts'

/** Errors of inter-node and quorum requests. */
export const cluster = {
  BROKER_NOT_AVAILABLE: {
    meaning: 'The node cannot handle the request at the moment.',
    cause: 'A quorum request reached a controller that is shutting down.',
    reaction: 'The client tries another node, or retries later.',
  },
  STALE_CONTROLLER_EPOCH: {
    meaning: 'The controller that sent the request has been replaced.',
    cause: 'Not returned by Apache Kafka 4. It applies only to ZooKeeper-based clusters.',
    reaction: 'None; clients never receive it.',
  },
  NOT_CONTROLLER: {
    meaning: 'This node is not the active controller.',
    cause: 'The active controller has changed.',
    reaction: 'The client finds the new controller and resends the request.',
  },
  STALE_BROKER_EPOCH: {
    meaning: 'The request carries the epoch of an earlier broker registration.',
    cause:
      'The request was delayed, or the broker has not registered again yet. Only brokers receive this error.',
    reaction: 'The broker registers again, or discards the request.',
  },
  INCONSISTENT_VOTER_SET: {
    meaning: 'The sender and the receiver disagree about the voter set.',
    cause:
      'Not returned by Apache Kafka 4. Older controllers returned it when `controller.quorum.voters` differed between nodes.',
    reaction: 'The controller logs the error. Fix the configuration.',
  },
  INVALID_UPDATE_VERSION: {
    meaning: 'The update is based on stale state.',
    cause: 'A concurrent update was applied first. For features, the requested version is invalid.',
    reaction: 'The client refreshes its state, and retries the update if it still applies.',
  },
  FEATURE_UPDATE_FAILED: {
    meaning: 'The feature update failed.',
    cause:
      'Not returned by Apache Kafka 4. Older controllers returned it when they could not persist the update.',
    reaction: 'The client reports the error.',
  },
  SNAPSHOT_NOT_FOUND: {
    meaning: 'The leader does not have this snapshot.',
    cause: 'The snapshot was deleted after a newer one was created.',
    reaction: 'The node fetches again and receives the id of the newer snapshot.',
  },
  POSITION_OUT_OF_RANGE: {
    meaning: 'The requested position is outside the snapshot.',
    cause: 'The position is negative, or beyond the end of the file.',
    reaction: 'The node restarts the snapshot fetch.',
  },
  DUPLICATE_BROKER_REGISTRATION: {
    meaning: 'A running broker has the same id.',
    cause:
      'Two brokers have the same `node.id`, or the broker restarted before its previous session expired.',
    reaction: 'The broker retries for a limited time, then shuts down.',
  },
  BROKER_ID_NOT_REGISTERED: {
    meaning: 'The broker id is not registered with the controller.',
    cause: 'The broker never registered, or was unregistered.',
    reaction: 'A broker registers again. An admin client reports the error.',
  },
  CONTROLLER_ID_NOT_REGISTERED: {
    meaning: 'The controller id is not registered.',
    cause: 'The controller never registered, or was already unregistered.',
    reaction: 'The admin client reports the error.',
  },
  INCONSISTENT_CLUSTER_ID: {
    meaning: 'The node belongs to another cluster.',
    cause:
      'A configured address points to the wrong cluster, or a log directory was formatted for another cluster.',
    reaction: 'The client reports the error. Fix the configuration.',
  },
  UNKNOWN_CONTROLLER_ID: {
    meaning: 'The controller id is unknown.',
    cause: 'Not returned by Apache Kafka 4. It is reserved for unregistered controllers.',
    reaction: 'The controller registers first.',
  },
  INVALID_REGISTRATION: {
    meaning: 'The controller rejected the broker registration.',
    cause:
      'The listeners or log directories of the broker do not meet the requirements of the cluster.',
    reaction: 'The broker logs the reason and shuts down.',
  },
  INVALID_VOTER_KEY: {
    meaning: 'The request was addressed to a different voter.',
    cause: 'The disk of the controller was replaced, so it has a new directory id.',
    reaction: 'The sender refreshes the voter set.',
  },
  DUPLICATE_VOTER: {
    meaning: 'The controller is already a voter.',
    cause: 'The controller was added earlier.',
    reaction: 'No action is needed.',
  },
  VOTER_NOT_FOUND: {
    meaning: 'No voter has this id and directory id.',
    cause: 'The voter was never added, or has been removed.',
    reaction: 'The client reports the error. DescribeQuorum lists the voters.',
  },
} satisfies ErrorTexts
