/** A map in the order of last writes, which evicts its oldest entry when it is full. */
export class RecentMap<K, V> extends Map<K, V> {
  constructor(private readonly maxSize: number) {
    super()
  }

  override set(key: K, value: V): this {
    this.delete(key)
    if (this.size === this.maxSize) this.delete(this.keys().next().value!)
    return super.set(key, value)
  }
}
