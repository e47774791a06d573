import type { MessageTexts } from '../types.ts'

/** Headers, control records, and other data that is encoded with the protocol's types. */
export const formats: MessageTexts = {
  RequestHeader: {
    purpose: 'Precedes every request, and identifies its API and version.',
    fields: {
      requestApiKey: 'The API key. For example, 0 is Produce and 1 is Fetch.',
      requestApiVersion: 'The API version of the request. The response uses the same version.',
      correlationId:
        'An id chosen by the client. The response echoes it, so that the client can match it to the request.',
      clientId:
        'The client id (`client.id`), or null. It is never a compact string, so that any broker can parse it.',
    },
  },
  ResponseHeader: {
    purpose: 'Precedes every response.',
    fields: {
      correlationId: 'The correlation id of the request.',
    },
  },
  ConsumerProtocolSubscription: {
    purpose:
      'The subscription that a consumer sends to the leader of its classic group: its topics and the partitions it owns.',
    fields: {
      topics: 'The subscribed topic names.',
      userData:
        'Opaque assignor data, or null. The sticky assignor stores its previous assignment here.',
      ownedPartitions:
        'The partitions that the consumer owns, so that a cooperative assignor can preserve them.',
      'ownedPartitions.partitions': 'The partition indexes.',
      generationId: 'The generation in which the partitions were assigned, or -1 if unknown.',
      rackId: 'The rack of the consumer, or null if not set.',
    },
  },
  ConsumerProtocolAssignment: {
    purpose: 'The assignment that a consumer receives from the leader of its classic group.',
    fields: {
      assignedPartitions: 'The assigned partitions, by topic.',
      'assignedPartitions.partitions': 'The partition indexes.',
      userData: 'Opaque assignor data for the consumer, or null.',
    },
  },
  ControlRecordTypeSchema: {
    purpose: 'The key of a control record, which identifies its type.',
    fields: {
      type: '0: abort marker. 1: commit marker. 2: quorum leader change. 3: snapshot header. 4: snapshot footer. 5: KRaft version. 6: voter set.',
    },
  },
  EndTxnMarker: {
    purpose:
      'The value of a transaction marker, the control record that completes a transaction in a partition. The key indicates commit or abort.',
    fields: {
      coordinatorEpoch: "The leader epoch of the coordinator's `__transaction_state` partition.",
    },
  },
  LeaderChangeMessage: {
    purpose:
      'The first record that a new quorum leader writes. It lists the voters that elected it.',
    fields: {
      leaderId: 'The id of the new leader.',
      voters: 'The voters of the quorum.',
      grantingVoters: 'The voters that voted for the leader.',
    },
  },
  SnapshotHeaderRecord: {
    purpose: 'The first record of a snapshot.',
    fields: {
      lastContainedLogTimestamp:
        'The timestamp of the last record that the snapshot covers, in milliseconds since the Unix epoch.',
    },
  },
  SnapshotFooterRecord: {
    purpose: 'The last record of a snapshot. A snapshot without it is incomplete.',
    fields: {},
  },
  KRaftVersionRecord: {
    purpose: 'The KRaft protocol version of the quorum.',
    fields: {
      kRaftVersion:
        'The KRaft version. From version 1, voters can be added and removed dynamically.',
    },
  },
  VotersRecord: {
    purpose: 'The voter set and its endpoints.',
    fields: {
      voters: 'The voters of the quorum.',
      endpoints: 'The endpoints of the controller, one for each listener.',
      'endpoints.name': 'The listener name.',
      kRaftVersionFeature: 'The range of `kraft.version` that the controller supports.',
    },
  },
  QuorumStateData: {
    purpose:
      'The `quorum-state` file, which persists the vote of a controller, so that it cannot vote twice in an epoch after a restart. It is JSON with these fields and `data_version`.',
    fields: {
      clusterId: 'The cluster id. It was always empty.',
      leaderId: 'The id of the leader known to the node, or -1 if unknown.',
      leaderEpoch: 'The latest epoch known to the node.',
      votedId:
        'The id of the candidate that the node voted for in this epoch, or -1 if it has not voted.',
      votedDirectoryId: 'The directory id of that candidate.',
      appliedOffset: 'No longer used.',
      currentVoters: 'The voters at the time the file was written.',
    },
  },
  ProducerSnapshot: {
    purpose:
      'A `.snapshot` file in a partition directory, which stores the producer state, so that recovery does not have to scan the whole log. It starts with its version as an `int16`.',
    fields: {
      crc: 'The checksum of the rest of the file.',
      producerEntries: 'One entry for each producer.',
      epoch: 'The producer epoch.',
      lastSequence: "The sequence number of the producer's last record, or -1 if there is none.",
      'producerEntries.lastOffset': "The offset of the producer's last record.",
      offsetDelta:
        "The difference between the last and first offsets of the producer's last batch.",
      timestamp:
        "The timestamp of the producer's last batch, in milliseconds since the Unix epoch.",
      coordinatorEpoch:
        "The coordinator epoch of the producer's last transaction marker, or -1 if there is none.",
      currentTxnFirstOffset:
        "The first offset of the producer's open transaction, or -1 if there is none.",
    },
  },
  DefaultPrincipalData: {
    purpose: 'The client principal that a broker forwards to the controller in an Envelope.',
    fields: {
      type: 'The principal type, `User`.',
      name: 'The user name.',
      tokenAuthenticated: 'Whether the client authenticated with a delegation token.',
    },
  },
  RemoteLogSegmentMetadataRecord: {
    purpose: 'A record of `__remote_log_metadata`: a segment is being copied to tiered storage.',
    fields: {
      startOffset: "The offset of the segment's first record.",
      endOffset: "The offset of the segment's last record.",
    },
  },
  RemoteLogSegmentMetadataSnapshotRecord: {
    purpose:
      "The same metadata, as stored in a broker's local snapshot of the remote segments of a partition.",
    fields: {
      segmentId: 'The id of the segment.',
      startOffset: "The offset of the segment's first record.",
      endOffset: "The offset of the segment's last record.",
    },
  },
  RemoteLogSegmentMetadataUpdateRecord: {
    purpose: 'A record of `__remote_log_metadata`: the state of a segment has changed.',
    fields: {},
  },
  RemotePartitionDeleteMetadataRecord: {
    purpose: 'A record of `__remote_log_metadata`: all segments of a partition are being deleted.',
    fields: {
      topicIdPartition: 'The partition whose segments are deleted.',
      remotePartitionDeleteState:
        '0: marked for deletion, 1: deletion started, 2: deletion finished.',
    },
  },
}
