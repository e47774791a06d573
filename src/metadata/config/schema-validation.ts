import { bool, string } from './config-def.ts'
import { oneOf } from './validators.ts'

export const VALIDATION_SETTING = 'samsa.schema.validation.enable'

/** The advice for a node on which validation is disabled. */
export const ENABLE_VALIDATION = `start samsa with --schema-registry (the option schemaRegistry), and separately started nodes with ${VALIDATION_SETTING}=true`

export const STRATEGY_PACKAGE = 'io.confluent.kafka.serializers.subject.'
const STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'] as const

export type SubjectNameStrategy = (typeof STRATEGIES)[number]

const enabled = bool(false, 'MEDIUM', { internal: true })
const strategy = string(`${STRATEGY_PACKAGE}TopicNameStrategy`, 'MEDIUM', {
  validator: oneOf(...STRATEGIES.map((name) => STRATEGY_PACKAGE + name)),
  internal: true,
})

/** Confluent Server's topic configs. Every node reads them, but only one with validation lets clients set them. */
export const schemaValidationConfigs = {
  'confluent.key.schema.validation': enabled,
  'confluent.key.subject.name.strategy': strategy,
  'confluent.value.schema.validation': enabled,
  'confluent.value.subject.name.strategy': strategy,
}

/** Returns the node settings that a schema registry implies. */
export function registrySettings(hasRegistry: boolean): [name: string, value: string][] {
  return hasRegistry ? [[VALIDATION_SETTING, 'true']] : []
}
