import type { MessageTexts } from '../types.ts'

/** Records of the metadata log, `__cluster_metadata`, which define the state of the cluster. */
export const metadataLog: MessageTexts = {
  RegisterBrokerRecord: {
    purpose: 'Registers a broker with its endpoints, features and log directories.',
    fields: {
      brokerEpoch: 'The broker epoch, valid until the next registration.',
      endPoints: 'The endpoints of the broker, one for each listener.',
      'endPoints.name': 'The listener name.',
      isMigratingZkBroker:
        'Whether the broker is migrating from ZooKeeper. Always false since Kafka 4.0.',
      fenced: 'Whether the broker is fenced: registered, but not serving clients.',
      inControlledShutdown: 'Whether the broker is in controlled shutdown.',
      logDirs: "The ids of the broker's log directories.",
      cordonedLogDirs: 'The ids of the cordoned log directories, which receive no new partitions.',
      rack: 'The rack of the broker (`broker.rack`), or null if not set.',
    },
  },
  UnregisterBrokerRecord: {
    purpose: 'Removes the registration of a broker.',
    fields: {},
  },
  TopicRecord: {
    purpose: 'Creates a topic. Its partitions follow as separate records.',
    fields: {
      name: 'The topic name.',
    },
  },
  PartitionRecord: {
    purpose: 'Creates a partition with its replicas and leader.',
    fields: {
      partitionId: 'The partition index.',
      replicas: 'The broker ids of the replicas. The first is the preferred leader.',
      isr: 'The broker ids of the in-sync replicas, including the leader.',
      addingReplicas: 'The broker ids of the replicas that a reassignment is adding.',
      removingReplicas: 'The broker ids of the replicas that a reassignment is removing.',
      leader: 'The broker id of the leader, or -1 if there is none.',
      directories: 'The directory id of each replica, in the order of `replicas`.',
    },
  },
  ConfigRecord: {
    purpose: 'Changes a dynamic config.',
    fields: {
      name: 'The config name, such as `retention.ms`.',
      value: 'The new value. Null deletes the override.',
    },
  },
  PartitionChangeRecord: {
    purpose: 'Changes the leader, ISR or replicas of a partition. Omitted fields remain unchanged.',
    fields: {
      eligibleLeaderReplicas: 'The new eligible leader replicas (KIP-966). Null if unchanged.',
      lastKnownElr: 'The new last known eligible leader replicas (KIP-966). Null if unchanged.',
      partitionId: 'The partition index.',
      isr: 'The broker ids of the new ISR.',
      leader: 'The broker id of the new leader. -1 if there is none, or -2 if unchanged.',
      replicas: 'The broker ids of the new replica set.',
      removingReplicas: 'The broker ids of the replicas that a reassignment is removing.',
      addingReplicas: 'The broker ids of the replicas that a reassignment is adding.',
      leaderRecoveryState:
        '1 if the leader is recovering from an unclean election, 0 if it has recovered, or -1 if unchanged.',
      directories: 'The directory id of each replica, in the order of `replicas`.',
    },
  },
  FenceBrokerRecord: {
    purpose: 'Fences a broker. Only older Kafka versions write this record.',
    fields: {
      id: 'The id of the broker.',
      epoch: 'The broker epoch.',
    },
  },
  UnfenceBrokerRecord: {
    purpose: 'Unfences a broker. Only older Kafka versions write this record.',
    fields: {
      id: 'The id of the broker.',
      epoch: 'The broker epoch.',
    },
  },
  RemoveTopicRecord: {
    purpose: 'Deletes a topic and all its partitions.',
    fields: {},
  },
  DelegationTokenRecord: {
    purpose: 'Creates or renews a delegation token.',
    fields: {
      owner: 'The token owner, such as `User:alice`.',
      requester: 'The principal that requested the token.',
      renewers: 'The principals that can renew the token, in addition to its owner.',
      issueTimestamp: 'The time the token was issued, in milliseconds since the Unix epoch.',
      maxTimestamp:
        'The time beyond which the token cannot be renewed, in milliseconds since the Unix epoch.',
      expirationTimestamp:
        'The time the token expires unless it is renewed, in milliseconds since the Unix epoch.',
    },
  },
  UserScramCredentialRecord: {
    purpose:
      'Sets the SCRAM credential of a user. The record contains the keys needed to verify the password.',
    fields: {
      name: 'The user name.',
      salt: 'The random salt that was hashed with the password.',
      storedKey:
        'The key that the node uses to verify the client. The password cannot be derived from it.',
      serverKey: 'The key that the node uses to prove its own identity to the client.',
    },
  },
  FeatureLevelRecord: {
    purpose: 'Changes the finalized version of a feature.',
    fields: {
      name: 'The feature name, such as `metadata.version`.',
      featureLevel: 'The new version. 0 disables the feature.',
    },
  },
  ClientQuotaRecord: {
    purpose: 'Sets or removes a client quota.',
    fields: {
      key: 'The quota name, such as `producer_byte_rate`.',
      value: 'The quota value.',
      remove: 'Whether the quota is removed.',
    },
  },
  ProducerIdsRecord: {
    purpose: 'Allocates a block of producer ids to a broker.',
    fields: {
      nextProducerId: 'The first producer id that has not been allocated.',
    },
  },
  BrokerRegistrationChangeRecord: {
    purpose:
      'Changes the registration of a broker, most often to fence or unfence it. Omitted fields remain unchanged.',
    fields: {
      fenced: '1 fences the broker, -1 unfences it, and 0 leaves it unchanged.',
      inControlledShutdown: '1 if the broker entered controlled shutdown, or 0 if unchanged.',
      logDirs: 'The ids of the online log directories.',
      cordonedLogDirs: 'The ids of the cordoned log directories, which receive no new partitions.',
    },
  },
  AccessControlEntryRecord: {
    purpose: 'Creates an ACL, which allows or denies a principal an operation on a resource.',
    fields: {
      id: 'The id of the ACL.',
      resourceType:
        'The resource type of the ACL. 2: topic, 3: group, 4: cluster, 5: transactional id, 6: delegation token, 7: user.',
      resourceName: 'The resource name, such as a topic name. `*` matches every resource.',
      host: 'The client address. `*` matches any host.',
    },
  },
  RemoveAccessControlEntryRecord: {
    purpose: 'Deletes an ACL.',
    fields: {
      id: 'The id of the ACL.',
    },
  },
  NoOpRecord: {
    purpose:
      'Changes nothing. The controller writes it periodically, so that the other nodes can see the log advancing.',
    fields: {},
  },
  ZkMigrationStateRecord: {
    purpose:
      'The state of the migration from ZooKeeper to KRaft. It appears in clusters created before Kafka 4.0.',
    fields: {
      zkMigrationState:
        '0: none (the cluster never used ZooKeeper), 2: pre-migration, 1: migrating, 3: post-migration.',
    },
  },
  RemoveUserScramCredentialRecord: {
    purpose: 'Deletes the SCRAM credential of a user for one mechanism.',
    fields: {
      name: 'The user name.',
    },
  },
  BeginTransactionRecord: {
    purpose:
      'Starts a metadata transaction. The following records take effect only after EndTransactionRecord.',
    fields: {
      name: 'A description of the transaction, or null.',
    },
  },
  EndTransactionRecord: {
    purpose: 'Commits the records since BeginTransactionRecord atomically.',
    fields: {},
  },
  AbortTransactionRecord: {
    purpose: 'Discards the records since BeginTransactionRecord.',
    fields: {
      reason: 'The reason for the abort, or null.',
    },
  },
  RemoveDelegationTokenRecord: {
    purpose: 'Removes an expired delegation token.',
    fields: {},
  },
  RegisterControllerRecord: {
    purpose: 'Registers a controller with its endpoints and features.',
    fields: {
      controllerId: 'The id of the controller.',
      zkMigrationReady:
        'Whether the controller is ready for a ZooKeeper migration. Unused since Kafka 4.0.',
      endPoints: 'The endpoints of the controller, one for each listener.',
      'endPoints.name': 'The listener name.',
    },
  },
  UnregisterControllerRecord: {
    purpose: 'Removes the registration of a controller.',
    fields: {
      controllerId: 'The id of the controller.',
    },
  },
  ClearElrRecord: {
    purpose: 'Clears the eligible leader replicas of one topic or of all topics.',
    fields: {
      topicName: 'The topic name. Empty for all topics.',
    },
  },
}
