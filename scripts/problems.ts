// `npm run problems`: regenerates docs/troubleshooting/problems.md.
import { writeFileSync } from 'node:fs'
import { problems } from './docs/problems.ts'

writeFileSync('docs/troubleshooting/problems.md', problems())
