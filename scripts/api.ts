// npm run api: regenerates docs/reference/api.md from the published type declarations.
import { writeFileSync } from 'node:fs'
import { apiReference } from './docs/api-reference.ts'

writeFileSync('docs/reference/api.md', apiReference())
