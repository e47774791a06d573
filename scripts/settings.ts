// `npm run settings`: regenerates docs/reference/settings.md.
import { writeFileSync } from 'node:fs'
import { settings } from './docs/settings.ts'

writeFileSync('docs/reference/settings.md', settings())
