// Usage: node scripts/action-node.mjs DIR
// Creates DIR for the PATH of action.yml's steps. If the runner's Node is too old, DIR gets the Node of the executables.
// This script runs on the runner's Node, so it must not import TypeScript, directly or indirectly.
import { mkdirSync } from 'node:fs'
import { describeOldNode } from './build/node-version.mjs'
import { copyNode, NODE_PACKAGES } from './release/node-binary.mjs'

const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('Usage: node scripts/action-node.mjs DIR')
const platform = `${process.platform}-${process.arch}`
mkdirSync(folder, { recursive: true })
// On other platforms, the build reports the old Node.
if (describeOldNode() !== undefined && platform in NODE_PACKAGES) copyNode(platform, folder)
