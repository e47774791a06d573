// Usage: node scripts/action-node.mjs DIR
// Creates DIR for the PATH of action.yml's steps. If the runner's Node is too old, DIR gets the Node of the executables.
import { mkdirSync } from 'node:fs'
import { describeOldNode } from './build/node-version.mjs'
import { copyNode } from './release/binaries.ts'
import { platforms } from './release/platforms.ts'

const [folder] = process.argv.slice(2)
const platform = `${process.platform}-${process.arch}`
mkdirSync(folder, { recursive: true })
// On other platforms, the build reports the old Node.
if (describeOldNode() !== undefined && platform in platforms) copyNode(platform, folder)
