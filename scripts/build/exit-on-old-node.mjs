// The first import of a program that users start.
import { describeOldNode } from './node-version.mjs'

const message = describeOldNode()
if (message !== undefined) {
  console.error(message)
  process.exit(1)
}
