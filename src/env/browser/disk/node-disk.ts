import type * as Node from '../../disk/node-disk.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('The file system')

export const NodeDisk: typeof Node.NodeDisk = missing
