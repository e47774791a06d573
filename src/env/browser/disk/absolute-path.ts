import type * as Node from '../../disk/absolute-path.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('The file system')

export const absolutePath: typeof Node.absolutePath = missing
