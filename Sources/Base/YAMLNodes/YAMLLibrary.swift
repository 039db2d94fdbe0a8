internal import CStarlingYAML

public enum YAMLLibrary {
    /// The version of libyaml that this process has loaded.
    public static var version: String { String(cString: yaml_get_version_string()) }
}
