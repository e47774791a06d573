// `npm run settings`: regenerates docs/settings.md.
import { writeFileSync } from 'node:fs'
import { settings } from './docs/settings.js'

writeFileSync('docs/settings.md', settings())
