import { MAX_PORT } from '../../../env/net/address-text.ts'
import {
  either,
  integer,
  type JsonSchema,
  list,
  nullable,
  object,
  text,
} from '../../http/schema.ts'
import { OPTION_NAMES, START_OPTIONS } from '../options/option-table.ts'
import { SeedModel } from '../seed/seed-model.ts'

/** Also accepts null for each field, which is the value of a YAML key whose entries are commented out. */
function sections(fields: Readonly<Record<string, JsonSchema>>): JsonSchema {
  const entries = Object.entries(fields).map(([name, { description, ...schema }]) => [
    name,
    { ...(description !== undefined && { description }), ...nullable(schema) },
  ])
  return object({}, Object.fromEntries(entries))
}

const SeedOrPath = either(sections(SeedModel.properties!), text('A seed file or a data file.'))

/** The definition that validates a project file, which editors can also use. */
export const PROJECT_SCHEMA = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'samsa.config.yaml',
  ...sections({
    ...Object.fromEntries(OPTION_NAMES.map((name) => [name, START_OPTIONS[name].schema])),
    dockerPort: integer(
      'The port at which local containers connect to host.docker.internal. It listens on all interfaces. Tests ignore it.',
      0,
      MAX_PORT,
    ),
    seed: either(SeedOrPath, list(SeedOrPath), 'The initial topics, records, schemas and groups.'),
  }),
}
