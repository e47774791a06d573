import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;

/**
 * Prints one JSON line per schema pair: both schemas as Apache Avro prints them (null if invalid), and their
 * incompatibilities.
 */
public final class AvroReference {
    private static final ObjectMapper JSON = new ObjectMapper();

    private AvroReference() {
    }

    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(System.out, false, "UTF-8");
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode pair = JSON.readTree(line);
            ObjectNode result = JSON.createObjectNode();
            for (String side : new String[] {"reader", "writer"}) {
                result.put(side, print(pair.get(side)));
            }
            result.set("found", found(pair.get("reader"), pair.get("writer")));
            out.println(result);
        }
        out.flush();
    }

    /** Prints a schema without inlining its references, like Confluent's registry. */
    private static String print(JsonNode source) {
        try {
            List<Schema> references = new ArrayList<>();
            return parse(source, true, references).toString(references, false);
        } catch (RuntimeException | StackOverflowError e) {
            if (System.getenv("REASONS") != null) {
                System.err.println(source + "\n  " + e);
            }
            return null;
        }
    }

    private static JsonNode found(JsonNode reader, JsonNode writer) {
        Schema ours;
        Schema theirs;
        try {
            ours = parse(reader, false, new ArrayList<>());
            theirs = parse(writer, false, new ArrayList<>());
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
        ArrayNode found = JSON.createArrayNode();
        try {
            for (Incompatibility each : SchemaCompatibility.checkReaderWriterCompatibility(ours, theirs).getResult()
                    .getIncompatibilities()) {
                found.addArray().add(each.getType().toString()).add(each.getLocation()).add(each.getMessage());
            }
        } catch (RuntimeException e) {
            found.addArray().add("AMBIGUOUS_FIELD");
        }
        return found;
    }

    private static Schema parse(JsonNode source, boolean isNew, List<Schema> references) {
        // As Confluent's registry does it since 8.2.
        Schema.Parser parser = new Schema.Parser(isNew ? NameValidator.STRICT_VALIDATOR : NameValidator.NO_VALIDATION);
        parser.setValidateDefaults(isNew);
        for (JsonNode reference : source.get("references")) {
            references.add(parser.parse(reference.get("schema").asText()));
        }
        return parser.parse(source.get("schema").asText());
    }
}
