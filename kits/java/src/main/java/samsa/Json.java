package samsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A minimal JSON codec for the control API: objects are maps, arrays are lists and integers are longs. */
final class Json {
  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  @SuppressWarnings("unchecked")
  static Map<String, Object> object(Object value) {
    return (Map<String, Object>) value;
  }

  @SuppressWarnings("unchecked")
  static List<Map<String, Object>> objects(Object value) {
    return (List<Map<String, Object>>) value;
  }

  /** Returns an object with the members of both. Those of the second take precedence. */
  static Map<String, Object> merge(Map<String, ?> first, Map<String, ?> second) {
    Map<String, Object> members = new LinkedHashMap<>(first);
    members.putAll(second);
    return members;
  }

  /** @throws IllegalArgumentException if the text is not valid JSON */
  static Object read(String text) {
    Json json = new Json(text);
    try {
      return json.value();
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("Unexpected end of JSON: " + text, e);
    }
  }

  private Object value() {
    char first = next();
    return switch (first) {
      case '{' -> members();
      case '[' -> elements();
      case '"' -> string();
      default -> word();
    };
  }

  /** Skips white space and returns the next character without consuming it. */
  private char next() {
    while (Character.isWhitespace(text.charAt(at))) at++;
    return text.charAt(at);
  }

  private boolean skip(char expected) {
    if (next() != expected) return false;
    at++;
    return true;
  }

  private Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    at++;
    while (!skip('}')) {
      next();
      String name = string();
      if (!skip(':')) throw new IllegalArgumentException("Expected ':' at " + at + ": " + text);
      members.put(name, value());
      skip(',');
    }
    return members;
  }

  private List<Object> elements() {
    List<Object> elements = new ArrayList<>();
    at++;
    while (!skip(']')) {
      elements.add(value());
      skip(',');
    }
    return elements;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (at++; text.charAt(at) != '"'; at++) {
      if (text.charAt(at) == '\\') string.append(escaped());
      else string.append(text.charAt(at));
    }
    at++;
    return string.toString();
  }

  private char escaped() {
    char escaped = text.charAt(++at);
    return switch (escaped) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        at += 4;
        yield (char) Integer.parseInt(text.substring(at - 3, at + 1), 16);
      }
      default -> escaped;
    };
  }

  private Object word() {
    int start = at;
    while (at < text.length() && ",]} \n\r\t".indexOf(text.charAt(at)) < 0) at++;
    String word = text.substring(start, at);
    return switch (word) {
      case "null" -> null;
      case "true" -> true;
      case "false" -> false;
      default -> isLong(word) ? (Object) Long.valueOf(word) : Double.valueOf(word);
    };
  }

  private static boolean isLong(String word) {
    return word.matches("-?\\d+") && new BigInteger(word).bitLength() < Long.SIZE;
  }

  /** @param value made of maps, lists, strings, byte arrays, numbers, booleans and null */
  static String write(Object value) {
    StringBuilder json = new StringBuilder();
    write(value, json);
    return json.toString();
  }

  private static void write(Object value, StringBuilder json) {
    switch (value) {
      case null -> json.append("null");
      case Number _, Boolean _ -> json.append(value);
      case Map<?, ?> members -> {
        String separator = "{";
        for (Map.Entry<?, ?> member : members.entrySet()) {
          json.append(separator);
          write(member.getKey().toString(), json);
          write(member.getValue(), json.append(':'));
          separator = ",";
        }
        json.append(members.isEmpty() ? "{}" : "}");
      }
      case Iterable<?> elements -> {
        json.append('[');
        String separator = "";
        for (Object element : elements) {
          write(element, json.append(separator));
          separator = ",";
        }
        json.append(']');
      }
      case CharSequence string -> {
        json.append('"');
        string.chars().forEach(unit -> writeUnit((char) unit, json));
        json.append('"');
      }
      case byte[] bytes -> write(Map.of("base64", Base64.getEncoder().encodeToString(bytes)), json);
      default -> throw new IllegalArgumentException(
          "Cannot serialize " + value.getClass().getName() + " as JSON; convert it to a string or a map");
    }
  }

  private static void writeUnit(char unit, StringBuilder json) {
    if (unit == '"' || unit == '\\') json.append('\\').append(unit);
    else if (unit < ' ') json.append(String.format("\\u%04x", (int) unit));
    else json.append(unit);
  }
}
