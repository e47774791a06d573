import type * as Node from '../../process/native-addon.ts'

/** No addon loads in a browser, so the codecs use their portable implementations. */
export const loadAddon: typeof Node.loadAddon = () => undefined
