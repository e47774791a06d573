import {
  flag,
  integer,
  list,
  mapOf,
  nullable,
  object,
  oneOf,
  type Schema,
  text,
} from '../../http/schema.ts'
import type { Metadata, Rule, RuleSet, SchemaReference, SchemaRequest } from '../model.ts'

const MAX_INT = 2 ** 31 - 1

/** Allows unknown fields, which clients send for other registries. */
const open = <T>(schema: Schema<T>): Schema<T> => ({ ...schema, additionalProperties: true })
const int = nullable(integer(undefined, -1, MAX_INT))
const nullableText = nullable(text())
const nullableFlag = nullable(flag())

const reference = open<SchemaReference>(
  object({ name: text(), subject: text(), version: integer(undefined, -1, MAX_INT) }),
)

const metadata = nullable(
  open(
    object(
      {},
      {
        tags: nullable(mapOf(list(text()))),
        properties: nullable(mapOf(text())),
        sensitive: nullable(list(text())),
      },
    ),
  ),
) as Schema<Metadata>

const rule = open(
  object(
    { name: text() },
    {
      doc: nullableText,
      kind: nullable(oneOf(['TRANSFORM', 'CONDITION'])),
      mode: nullable(oneOf(['UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD'])),
      type: nullableText,
      tags: nullable(list(text())),
      params: nullable(mapOf(text())),
      expr: nullableText,
      onSuccess: nullableText,
      onFailure: nullableText,
      disabled: nullableFlag,
    },
  ),
) as Schema<Rule>

const ruleSet = nullable(
  open(
    object(
      {},
      {
        migrationRules: nullable(list(rule)),
        domainRules: nullable(list(rule)),
        encodingRules: nullable(list(rule)),
        enableAt: nullable(oneOf(['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE'])),
      },
    ),
  ),
) as Schema<RuleSet>

/** The body of a registration, lookup or compatibility check (`RegisterSchemaRequest`). */
export const schemaRequest = {
  ...object(
    {},
    {
      schema: nullableText,
      schemaType: nullableText,
      references: nullable(list(reference)),
      metadata,
      ruleSet,
      id: int,
      version: int,
    },
  ),
  additionalProperties: true,
} as Schema<SchemaRequest>

/** A config update (`ConfigUpdateRequest`). Null removes a setting. */
export interface ConfigRequest {
  readonly alias?: string | null
  readonly normalize?: boolean | null
  readonly aliasForDeks?: string | null
  readonly validateFields?: boolean | null
  readonly validateNewSchemas?: boolean | null
  readonly validateRules?: boolean | null
  readonly compatibility?: string | null
  readonly compatibilityPolicy?: string | null
  readonly compatibilityGroup?: string | null
  readonly defaultMetadata?: Metadata | null
  readonly overrideMetadata?: Metadata | null
  readonly defaultRuleSet?: RuleSet | null
  readonly overrideRuleSet?: RuleSet | null
}

export const configRequest = {
  ...object(
    {},
    {
      alias: nullableText,
      normalize: nullableFlag,
      aliasForDeks: nullableText,
      validateFields: nullableFlag,
      validateNewSchemas: nullableFlag,
      validateRules: nullableFlag,
      compatibility: nullableText,
      compatibilityPolicy: nullableText,
      compatibilityGroup: nullableText,
      defaultMetadata: metadata,
      overrideMetadata: metadata,
      defaultRuleSet: ruleSet,
      overrideRuleSet: ruleSet,
    },
  ),
  additionalProperties: true,
} as Schema<ConfigRequest>

export const modeRequest = {
  ...object({}, { mode: nullableText }),
  additionalProperties: true,
} as Schema<{
  readonly mode?: string | null
}>
