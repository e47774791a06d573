// Writes the JSON Schema of samsa.config.yaml.
import { writeFileSync } from 'node:fs'
import { PROJECT_SCHEMA } from '../src/tools/embedded/project/project-schema.ts'

writeFileSync('docs/samsa.schema.json', `${JSON.stringify(PROJECT_SCHEMA, null, 2)}\n`)
