// npm run api: regenerates docs/api.md from the published type declarations.
import { writeFileSync } from 'node:fs'
import { apiReference } from './docs/api-reference.js'

writeFileSync('docs/api.md', apiReference())
