// npm run compatibility: regenerates COMPATIBILITY.md.
import { writeFileSync } from 'node:fs'
import { compatibility } from './docs/compatibility.js'

writeFileSync('COMPATIBILITY.md', await compatibility())
