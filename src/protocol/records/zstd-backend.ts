import type { Chunks } from './codec.ts'
import type { ZstdFrame } from './zstd-frame.ts'

/** A binding of libzstd. It decodes one frame at a time, so that each frame's declared size is checked. */
export interface ZstdBackend {
  compress(bytes: Buffer, level: number): Buffer
  compressStream(chunks: Chunks, level: number): Chunks
  /**
   * Returns undefined if the frame decompresses to more than `maxBytes`.
   *
   * @throws KafkaError CORRUPT_MESSAGE
   */
  decompress(frame: ZstdFrame, maxBytes: number): Buffer | undefined
  /** See `Codec.decompressInto`. */
  decompressInto(frame: ZstdFrame, output: Buffer): number | undefined
  /** @throws KafkaError CORRUPT_MESSAGE */
  decompressStream(frame: ZstdFrame): Chunks
}
