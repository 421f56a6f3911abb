/** The variables of MariaDB and MySQL that change what a statement means or finds, by their names in an option file. Pure. */

const names = (text: string): readonly string[] => text.split(/\s+/);

/** With any other value, the same statement can store or return something else, or fail. */
export const meaningVariables = names(`sql_mode old_mode old default_time_zone event_scheduler init_connect
  character_set_server collation_server character_set_collations default_collation_for_utf8mb4 character_set_filesystem
  lc_time_names default_week_format div_precision_increment default_regex_flags block_encryption_mode max_sort_length
  windowing_use_high_precision standard_compliant_cte sql_auto_is_null sql_if_exists sql_safe_updates sql_select_limit
  updatable_views_with_limit max_statement_time max_execution_time local_infile
  transaction_isolation autocommit completion_type innodb_snapshot_isolation innodb_rollback_on_timeout xa_detach_on_prepare
  auto_increment_increment auto_increment_offset innodb_autoinc_lock_mode
  foreign_key_checks unique_checks check_constraint_checks innodb_native_foreign_keys enable_cascade_triggers
  default_storage_engine default_tmp_storage_engine enforce_storage_engine innodb_default_row_format innodb_strict_mode
  explicit_defaults_for_timestamp sql_generate_invisible_primary_key sql_require_primary_key innodb_force_primary_key
  restrict_fk_on_non_standard_key system_versioning_alter_history system_versioning_insert_history
  ft_min_word_len ft_max_word_len ft_boolean_syntax ft_stopword_file ft_query_expansion_limit ngram_token_size
  innodb_ft_min_token_size innodb_ft_max_token_size innodb_ft_enable_stopword innodb_ft_server_stopword_table
  innodb_ft_user_stopword_table
  partial_revokes activate_all_roles_on_login mandatory_roles automatic_sp_privileges log_bin_trust_function_creators`);

/** A lower value cuts a result short, or fails the statement. A higher one does no harm. */
export const limitVariables =
  names(`group_concat_max_len max_allowed_packet max_join_size max_sp_recursion_depth
  max_recursive_iterations cte_max_recursion_depth max_points_in_geometry regexp_stack_limit regexp_time_limit`);

/** How a series behaves that does not have the variable yet. */
export const valueBeforeVariable: { readonly [variable: string]: string } = {
  innodb_snapshot_isolation: 'OFF',
  character_set_collations: '',
  restrict_fk_on_non_standard_key: 'OFF',
};
