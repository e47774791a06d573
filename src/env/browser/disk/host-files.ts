import type * as Node from '../../disk/host-files.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('The file system')

export const namedPathType: typeof Node.namedPathType = missing
export const readNamedFile: typeof Node.readNamedFile = missing
export const isNamedDirectory: typeof Node.isNamedDirectory = missing
export const namedDirectoryEntries: typeof Node.namedDirectoryEntries = missing
export const fileChunks: typeof Node.fileChunks = missing
export const writeNewFile: typeof Node.writeNewFile = missing
export const restrictToOwner: typeof Node.restrictToOwner = missing
