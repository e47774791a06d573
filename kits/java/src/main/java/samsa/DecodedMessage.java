package samsa;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/**
 * A record with its exact bytes and, if they reference a registered schema, their decoded form.
 *
 * @param key like {@code value}
 * @param value maps, lists, strings, longs, doubles and booleans, or null if no schema decodes the bytes; a
 *   number that a double would round is a string
 */
public record DecodedMessage(Message message, Object key, Object value, byte[] keyBytes, byte[] valueBytes) {

  static DecodedMessage of(Map<String, Object> record) {
    return new DecodedMessage(
        Message.of(record),
        record.get("decodedKey"),
        record.get("decodedValue"),
        bytes(record, "key"),
        bytes(record, "value"));
  }

  private static byte[] bytes(Map<String, Object> record, String part) {
    if (record.get(part + "Base64") instanceof String base64) return Base64.getDecoder().decode(base64);
    return record.get(part) instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : null;
  }
}
