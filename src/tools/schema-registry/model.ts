export const SCHEMAS_TOPIC = '_schemas'

export const SCHEMA_TYPES = ['JSON', 'PROTOBUF', 'AVRO'] as const
export type SchemaType = (typeof SCHEMA_TYPES)[number]

/** A reference from one schema to a version of another subject. */
export interface SchemaReference {
  /** The name in the schema: an Avro full name, a JSON Schema `$ref`, or a Protobuf import path. */
  readonly name: string
  readonly subject: string
  /** -1 is the latest. */
  readonly version: number
}

/** User-defined metadata of a schema. */
export interface Metadata {
  /** Tags by path: `{ '**.ssn': ['PII'] }` */
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  /** The names of sensitive properties. */
  readonly sensitive?: readonly string[]
}

/** A rule that clients apply to data before writing or after reading it. */
export interface Rule {
  readonly name: string
  readonly doc?: string
  readonly kind?: 'TRANSFORM' | 'CONDITION'
  readonly mode?: 'UPGRADE' | 'DOWNGRADE' | 'UPDOWN' | 'WRITE' | 'READ' | 'WRITEREAD'
  readonly type?: string
  readonly tags?: readonly string[]
  readonly params?: Readonly<Record<string, string>>
  readonly expr?: string
  readonly onSuccess?: string
  readonly onFailure?: string
  readonly disabled?: boolean
}

/** The rules of a schema, by phase. */
export interface RuleSet {
  readonly migrationRules?: readonly Rule[]
  readonly domainRules?: readonly Rule[]
  readonly encodingRules?: readonly Rule[]
  readonly enableAt?: 'ALL' | 'CLIENT' | 'GATEWAY' | 'SERVER' | 'NONE'
}

/** The identity of a schema. Schemas with equal content share one id within a context. */
export interface SchemaContent {
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references: readonly SchemaReference[]
  readonly metadata?: Metadata
  readonly ruleSet?: RuleSet
}

/** A schema as one version of a subject. */
export interface SubjectSchema extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
  /** Derived from the content. */
  readonly guid: string
  /** The write time, in milliseconds since the Unix epoch. */
  readonly timestamp: number
  /** Whether the version is soft-deleted, and so hidden unless explicitly requested. */
  readonly deleted: boolean
}

/** A schema submitted for registration, lookup or a compatibility check. */
export interface SchemaRequest {
  /** Defaults to the text of the subject's latest version. */
  readonly schema?: string
  /** AVRO by default. */
  readonly schemaType?: string
  readonly references?: readonly SchemaReference[] | null
  readonly metadata?: Metadata | null
  readonly ruleSet?: RuleSet | null
  /** Only in IMPORT mode. */
  readonly id?: number | null
  /** Any version in IMPORT mode; otherwise only the next version is accepted. */
  readonly version?: number | null
}

export const COMPATIBILITY_LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const
/** Selects the earlier versions that a new schema must be compatible with, and the direction. */
export type CompatibilityLevel = (typeof COMPATIBILITY_LEVELS)[number]

export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const
/** Controls which writes are allowed. */
export type Mode = (typeof MODES)[number]

/** The settings of a subject, a context or the whole registry. */
export interface Config {
  /** The subject that this one is an alias for. */
  readonly alias?: string
  readonly normalize?: boolean
  // These five are stored and returned, but have no effect.
  readonly aliasForDeks?: string
  readonly validateFields?: boolean
  readonly validateNewSchemas?: boolean
  readonly validateRules?: boolean
  readonly compatibilityPolicy?: string
  readonly compatibilityLevel?: CompatibilityLevel
  /** The metadata property whose value groups the versions that are checked against each other. */
  readonly compatibilityGroup?: string
  readonly defaultMetadata?: Metadata
  readonly overrideMetadata?: Metadata
  readonly defaultRuleSet?: RuleSet
  readonly overrideRuleSet?: RuleSet
}

/** A change to a {@link Config}. Omitted settings are unchanged, and null removes a setting. */
export type ConfigUpdate = { readonly [Name in keyof Config]: Config[Name] | null }
