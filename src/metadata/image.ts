import type { AclIndex } from './acl-index.ts'
import type { BrokerRegistration, ControllerRegistration } from './cluster.ts'
import type { ConfigResourceType } from './config/resource.ts'
import type { RecordData } from './record.ts'
import type { TopicImage } from './topic.ts'

/** The position in the metadata log up to which an image has been replayed. */
export interface MetadataProvenance {
  /** Offset of the last record, -1 when there is none. */
  readonly offset: number
  readonly epoch: number
  /** Append time of the last record, ms since the Unix epoch; -1 when there is none. */
  readonly timestampMs: number
}

/** ACLs, SCRAM credentials, client quotas and delegation tokens, in record form. */
export interface SecurityImage {
  /** By ACL UUID. */
  readonly acls: ReadonlyMap<string, RecordData<'AccessControlEntryRecord'>>
  /** The same ACLs, indexed by resource and principal. */
  readonly aclIndex: Pick<AclIndex, 'covering' | 'of' | 'has'>
  /** By mechanism and user, `1:alice`. */
  readonly scramCredentials: ReadonlyMap<string, RecordData<'UserScramCredentialRecord'>>
  /** By entity and quota key. */
  readonly clientQuotas: ReadonlyMap<string, RecordData<'ClientQuotaRecord'>>
  /** By token id. */
  readonly delegationTokens: ReadonlyMap<string, RecordData<'DelegationTokenRecord'>>
}

/**
 * A live view of the replayed metadata log. The objects in it are immutable and safe to retain. The view
 * itself changes, so do not retain it for later comparison; use the accompanying {@link MetadataDelta}.
 */
export interface MetadataImage {
  readonly clusterId: string
  readonly provenance: MetadataProvenance
  /** A token that is replaced whenever the content changes. Unlike the provenance, it ignores no-op records. */
  readonly revision: symbol
  /** Finalized feature levels, including `metadata.version`. Features at level 0 are omitted. */
  readonly features: ReadonlyMap<string, number>
  readonly brokers: ReadonlyMap<number, BrokerRegistration>
  readonly controllers: ReadonlyMap<number, ControllerRegistration>
  readonly topicsByName: ReadonlyMap<string, TopicImage>
  readonly topicsById: ReadonlyMap<string, TopicImage>
  /** Returns the dynamic configs of a resource; empty if there are none. */
  configs(type: ConfigResourceType, name: string): ReadonlyMap<string, string>
  /** Returns the names of the resources of a type that have dynamic configs. */
  configuredResources(type: ConfigResourceType): readonly string[]
  /** The first producer id not yet allocated to a broker. */
  readonly nextProducerId: number
  readonly security: SecurityImage
  /** Returns a copy that later records do not affect. */
  copy(): MetadataImage
}
